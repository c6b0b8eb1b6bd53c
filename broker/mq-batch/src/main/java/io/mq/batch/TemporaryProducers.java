package io.mq.batch;

import java.time.Duration;

/**
 * The epochs that mark an idempotent producer as temporary. It thereby promises that it retries a batch for at most
 * {@link #RETRY_TIME_MAX}, and that no later process uses its id. The broker can then forget it early when it is idle.
 */
public final class TemporaryProducers {

    public static final Duration RETRY_TIME_MAX = Duration.ofMinutes(5);

    /** The {@code after_epoch} of a temporary producer's first stream. */
    public static final int EPOCH_BASE = 1 << 30;

    private TemporaryProducers() {}

    public static boolean isMarked(int epoch) {
        return epoch > EPOCH_BASE;
    }
}
