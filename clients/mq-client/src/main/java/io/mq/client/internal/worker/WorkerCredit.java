package io.mq.client.internal.worker;

import io.mq.client.WorkerConfig;
import io.mq.proto.ConsumeReady;
import io.mq.proto.Credit;
import java.time.Duration;

/**
 * Decides how much credit a worker grants. Held messages and unused credit together fill a window, which is either the
 * prefetch or just the concurrency. Not thread-safe.
 */
final class WorkerCredit {

    /** Credit is unused after a whole period without a message. Shorter gaps are common under load. */
    static final Duration IDLE_PERIOD = Duration.ofSeconds(3);

    /** An effectively unlimited byte credit. A worker limits only the number of messages. */
    private static final long BYTES = Long.MAX_VALUE / 4;

    private final WorkerConfig config;
    private long unused;
    private long waitingForKeys;
    private boolean hasBytes;
    private boolean isRevoking;
    private boolean hasSingleAttempt;
    private boolean wasActive;
    private boolean isIdle;
    private boolean isSlow;

    WorkerCredit(WorkerConfig config) {
        this.config = config;
    }

    void onOpened(ConsumeReady ready) {
        hasSingleAttempt = ready.getMaxAttempts() == 1;
        wasActive = true;
        onDrained();
    }

    /** Returns whether the group has just changed to one attempt, so that the prefetched messages must go back. */
    boolean onLeased(int messages, int maxAttempts) {
        boolean hadSingleAttempt = hasSingleAttempt;
        hasSingleAttempt = maxAttempts == 1;
        unused -= messages;
        wasActive = true;
        isIdle = false;
        return hasSingleAttempt && !hadSingleAttempt && !config.fixedPrefetch();
    }

    void onDrained() {
        unused = 0;
        hasBytes = false;
        isRevoking = false;
    }

    /** @param waitingForKeys the held messages that no free thread can take, because an earlier one has their key */
    void endPeriod(long waitingForKeys) {
        this.waitingForKeys = waitingForKeys;
        isIdle = !wasActive && (isIdle || unused > 0);
        wasActive = false;
    }

    /** Sets whether prefetched messages would wait too long for the group's time limit. */
    void setSlow(boolean slow) {
        isSlow = slow;
    }

    boolean isSlow() {
        return isSlow;
    }

    private long window() {
        if (isSlow || (hasSingleAttempt && !config.fixedPrefetch())) {
            return config.concurrency();
        }
        return isIdle && !config.fixedPrefetch()
                ? Math.min(config.prefetch(), config.concurrency() + waitingForKeys)
                : config.prefetch();
    }

    /** Returns whether the credit exceeds the window. The caller must then revoke it and drain the stream. */
    boolean tryRevoke(long held) {
        if (isRevoking || unused <= 0 || held + unused <= window()) {
            return false;
        }
        isRevoking = true;
        return true;
    }

    /** Returns the credit to send now, or null if none is due. */
    Credit take(long held) {
        long messages = window() - held - unused;
        if (isRevoking || messages <= 0) {
            return null;
        }
        long bytes = hasBytes ? 0 : BYTES;
        unused += messages;
        hasBytes = true;
        return Credit.newBuilder().setMessages(messages).setBytes(bytes).build();
    }
}
