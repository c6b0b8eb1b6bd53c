package io.mq.web.response;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** A response body that is produced piece by piece, as fast as its client reads. */
public interface BodySource {

    /** Returns the length in bytes, or a negative number if it is not known in advance. */
    default long length() {
        return -1;
    }

    /**
     * Returns the next piece, backed by an array, or null at the end. Called on a worker thread after the previous
     * piece is sent. The future may complete on any thread; if it fails, the connection is closed.
     */
    CompletableFuture<ByteBuffer> next();

    /** Called once, whether or not the whole body was sent. */
    default void close() {}
}
