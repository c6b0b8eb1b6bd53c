package io.mq.core.objectstore;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.UnaryOperator;

/**
 * A store of immutable objects, such as an S3 bucket or a directory. Keys are relative paths; see {@link History}.
 *
 * <h2>Durability</h2>
 * An object is durable when {@link #put} or {@link #copy} returns. A partial object is never visible.
 *
 * <h2>Threads</h2>
 * Thread-safe. Every call may block for a long time, so use a dedicated thread. Opening a store does no I/O.
 *
 * <h2>Failure</h2>
 * Every failure of the store, including one while reading a returned stream, is an {@link ObjectStoreException}.
 * Exceptions from the caller's {@link Content} or {@link Visitor} pass through unchanged.
 */
public interface ObjectStore extends Closeable {

    /** The bytes to upload. The store opens them again for each retry, and closes each stream. */
    @FunctionalInterface
    interface Content {
        InputStream open() throws IOException;

        /** Opens the same bytes for a pass that sends nothing, so no rate limit or progress report should apply. */
        default InputStream openForChecksum() throws IOException {
            return open();
        }

        /** Returns content that passes through a filter while it is sent, but not while its checksum is computed. */
        default Content sentThrough(UnaryOperator<InputStream> filter) {
            Content source = this;
            return new Content() {
                @Override
                public InputStream open() throws IOException {
                    return filter.apply(source.open());
                }

                @Override
                public InputStream openForChecksum() throws IOException {
                    return source.openForChecksum();
                }
            };
        }
    }

    /** Receives the objects of a listing. */
    @FunctionalInterface
    interface Visitor {
        void visit(String key, long bytes) throws IOException;
    }

    /** Returns the store's location for use in log and error messages. It contains no credentials. */
    String url();

    /** Stores an object of exactly {@code bytes} bytes, replacing any object with the same key. */
    void put(String key, long bytes, Content content) throws IOException;

    /**
     * Opens an object for reading. Closing the stream early does not download the rest.
     *
     * @throws NoSuchObjectException if the object does not exist
     */
    InputStream get(String key) throws IOException;

    /** Visits all objects under a prefix, which must be empty or end in a slash, in no particular order. */
    void list(String prefix, Visitor visitor) throws IOException;

    /**
     * Copies an object within the store.
     *
     * @throws NoSuchObjectException if the source does not exist
     */
    void copy(String sourceKey, String targetKey) throws IOException;

    /** Deletes an object. Does nothing if it does not exist. */
    void delete(String key) throws IOException;
}
