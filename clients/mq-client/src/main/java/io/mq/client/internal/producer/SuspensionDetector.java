package io.mq.client.internal.producer;

import io.mq.batch.TemporaryProducers;
import java.time.Duration;

/**
 * Notices that this machine was suspended for so long that the server may have expired a temporary producer. The delivery
 * timeout misses that, because the monotonic clock stands still meanwhile. Confined to the event loop.
 */
final class SuspensionDetector {

    private long seenMillis;
    private long seenNanos;
    private long awakeSinceNanos;
    private boolean wasSuspended;

    SuspensionDetector(long wallMillis, long nanos) {
        seenMillis = wallMillis;
        seenNanos = nanos;
    }

    /** Must be called regularly. */
    void check(long wallMillis, long nanos) {
        Duration missed = Duration.ofMillis(wallMillis - seenMillis).minusNanos(nanos - seenNanos);
        if (missed.compareTo(TemporaryProducers.RETRY_TIME_MAX.multipliedBy(2)) > 0) {
            awakeSinceNanos = nanos;
            wasSuspended = true;
        }
        seenMillis = wallMillis;
        seenNanos = nanos;
    }

    /** Returns the later of a monotonic time and the end of the last suspension. */
    long notBeforeWakeUp(long nanos) {
        return wasSuspended && awakeSinceNanos - nanos > 0 ? awakeSinceNanos : nanos;
    }
}
