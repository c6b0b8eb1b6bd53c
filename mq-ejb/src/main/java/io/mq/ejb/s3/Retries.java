package io.mq.ejb.s3;

import io.mq.core.objectstore.ObjectStoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkServiceException;

/**
 * Repeats a request after transient errors, for a limited time. The SDK's own attempts end within seconds, and omit
 * conflicts and uploads that were damaged in transit. All of mq's requests are idempotent. Thread-safe.
 */
final class Retries {

    private static final Logger LOG = System.getLogger(Retries.class.getName());

    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 409, 429, 500, 502, 503, 504);

    /** These come with status 400, or with 200 if a copy fails after it has begun. */
    private static final Set<String> TRANSIENT_CODES = Set.of(
            "BadDigest",
            "IDPCommunicationError",
            "IncompleteBody",
            "InternalError",
            "KMS.ThrottlingException",
            "RequestTimeout",
            "ServiceUnavailable",
            "XAmzContentSHA256Mismatch");

    private static final long DELAY_MILLIS_MIN = 100;

    /** Relieves a busy server, but lets work continue soon after it has recovered. */
    private static final long DELAY_MILLIS_MAX = 4_000;

    interface Request<T> {
        T send() throws ObjectStoreException;
    }

    private final Duration limit;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** Connection errors are retried only while this is true, so a wrong endpoint or a long outage fails at once. */
    private volatile boolean wasReachable;

    /** @param limit how long after its first failure a request may be repeated */
    Retries(Duration limit) {
        this.limit = limit;
    }

    /** @param describe returns an error's text for the log, without secrets */
    <T> T run(Request<T> request, Function<RuntimeException, String> describe) throws ObjectStoreException {
        long deadlineNanos = 0;
        for (long delayMillis = DELAY_MILLIS_MIN; ; delayMillis = Math.min(2 * delayMillis, DELAY_MILLIS_MAX)) {
            try {
                T response = request.send();
                wasReachable = true;
                return response;
            } catch (RuntimeException e) {
                if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                        .noneMatch(this::isTransient)) {
                    throw e;
                }
                if (delayMillis == DELAY_MILLIS_MIN && stopped.getCount() > 0) {
                    deadlineNanos = System.nanoTime() + limit.toNanos();
                    LOG.log(Level.INFO, "Retrying an S3 request: {0}", describe.apply(e));
                }
                if (System.nanoTime() - deadlineNanos >= 0 || !tryWait(delayMillis)) {
                    wasReachable = false;
                    throw e;
                }
            }
        }
    }

    private boolean isTransient(Throwable failure) {
        if (failure instanceof AwsServiceException refusal
                && refusal.awsErrorDetails() != null
                && TRANSIENT_CODES.contains(
                        String.valueOf(refusal.awsErrorDetails().errorCode()))) {
            return true;
        }
        if (failure instanceof SdkServiceException refusal) {
            return TRANSIENT_STATUSES.contains(refusal.statusCode()) || refusal.isThrottlingException();
        }
        // A request that timed out has already used up the time limit.
        return wasReachable
                && failure instanceof SdkClientException
                && failure.getCause() instanceof IOException cause
                && !(cause instanceof InterruptedIOException);
    }

    private boolean tryWait(long millis) {
        try {
            // The jitter keeps parallel transfers from retrying at the same moment.
            return !stopped.await(ThreadLocalRandom.current().nextLong(millis / 2, millis), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Makes waiting requests fail with their last error. */
    void stop() {
        stopped.countDown();
    }
}
