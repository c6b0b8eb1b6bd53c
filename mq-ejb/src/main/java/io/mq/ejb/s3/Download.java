package io.mq.ejb.s3;

import io.mq.core.file.BulkInput;
import io.mq.core.objectstore.ObjectStoreException;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Function;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The content of an object. Resumes after a broken connection, and reports every failure as a failure of the store. */
final class Download extends BulkInput {

    /** The SDK does not retry once the body has begun, so one reset connection would otherwise end a whole restore. */
    private static final int RESUMES_MAX = 2;

    /** Requests the given HTTP range of the object, or the whole object if the range is null. */
    interface Request {
        ResponseInputStream<GetObjectResponse> send(String range) throws ObjectStoreException;
    }

    private final Request request;
    private final Function<Exception, ObjectStoreException> failure;
    private ResponseInputStream<GetObjectResponse> body;
    private long position;
    private long remainingBytes;
    private int resumes;

    Download(
            ResponseInputStream<GetObjectResponse> body,
            Request request,
            Function<Exception, ObjectStoreException> failure) {
        this.body = body;
        this.request = request;
        this.failure = failure;
        this.remainingBytes = Objects.requireNonNullElse(body.response().contentLength(), Long.MAX_VALUE);
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        try {
            int count = length == 0 ? 0 : body.read(target, from, length);
            remainingBytes = count < 0 ? 0 : remainingBytes - count;
            position += Math.max(0, count);
            return count;
        } catch (IOException | RuntimeException e) {
            if (resumes++ >= RESUMES_MAX || !tryResume()) {
                throw failure.apply(e);
            }
            return read(target, from, length);
        }
    }

    private boolean tryResume() throws ObjectStoreException {
        body.abort();
        ResponseInputStream<GetObjectResponse> rest = request.send("bytes=" + position + "-");
        // The server may have ignored the range, or the object may have been replaced.
        if (!Objects.equals(rest.response().contentLength(), remainingBytes)
                || !Objects.equals(rest.response().eTag(), body.response().eTag())) {
            rest.abort();
            return false;
        }
        body = rest;
        return true;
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
