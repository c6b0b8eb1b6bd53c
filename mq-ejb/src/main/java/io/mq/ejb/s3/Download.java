package io.mq.ejb.s3;

import io.mq.core.objectstore.ObjectStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Function;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The content of an object. Reports every failure as a failure of the store. */
final class Download extends InputStream {

    private final ResponseInputStream<GetObjectResponse> body;
    private final Function<Exception, ObjectStoreException> failure;
    private long remainingBytes;

    Download(ResponseInputStream<GetObjectResponse> body, Function<Exception, ObjectStoreException> failure) {
        this.body = body;
        this.failure = failure;
        this.remainingBytes = Objects.requireNonNullElse(body.response().contentLength(), Long.MAX_VALUE);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        try {
            int count = length == 0 ? 0 : body.read(target, from, length);
            remainingBytes = count < 0 ? 0 : remainingBytes - count;
            return count;
        } catch (IOException | RuntimeException e) {
            throw failure.apply(e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            // Closing the body would download the rest, in order to reuse the connection.
            if (remainingBytes > 0) {
                body.abort();
            } else {
                body.close();
            }
        } catch (IOException | RuntimeException e) {
            throw failure.apply(e);
        }
    }
}
