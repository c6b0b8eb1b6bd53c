package io.mq.ejb.s3;

import io.mq.core.objectstore.ExactInput;
import io.mq.core.objectstore.ObjectStore.Content;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.sync.RequestBody;

/** Passes the caller's content to the SDK, and keeps the content's failures apart from those of the store. */
final class Upload implements Closeable {

    private final String key;
    private final long bytes;
    private final Content content;

    /** The stream of the current attempt, or null. */
    private InputStream current;

    private Exception failure;

    Upload(String key, long bytes, Content content) {
        this.key = key;
        this.bytes = bytes;
        this.content = content;
    }

    RequestBody body() {
        return RequestBody.fromContentProvider(this::reopen, bytes, "application/octet-stream");
    }

    private InputStream reopen() {
        try {
            close();
            current = new ExactInput(content.open(), key, bytes);
            if (bytes == 0) {
                // The SDK does not read an empty body, so check its size here.
                current.readAllBytes();
            }
        } catch (IOException | RuntimeException e) {
            throw stop(e);
        }
        return new InputStream() {
            @Override
            public int read() {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int from, int length) {
                try {
                    return current.read(target, from, length);
                } catch (IOException | RuntimeException e) {
                    throw stop(e);
                }
            }
        };
    }

    private RuntimeException stop(Exception cause) {
        failure = cause;
        return NonRetryableException.create("the content cannot be read");
    }

    /** Throws the content's exception, if there was one. */
    void rethrowFailure() throws IOException {
        if (failure instanceof IOException checked) {
            throw checked;
        }
        if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
    }

    @Override
    public void close() throws IOException {
        InputStream open = current;
        current = null;
        if (open != null) {
            open.close();
        }
    }
}
