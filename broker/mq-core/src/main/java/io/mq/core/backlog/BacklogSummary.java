package io.mq.core.backlog;

import io.mq.core.command.queue.LeaseCommand.Granted;

/**
 * A summary of the backlog, used to plan the next lease command.
 *
 * @param allowance the number of messages that the circuit breaker allows to be leased
 * @param heldMax the limit on unsettled messages for the consumer that receives the first ready message; see
 *     {@link Granted#heldMax}
 * @param isDue whether a lease, delay or TTL may have expired, or a redrive may be ready for its next messages
 * @param early the part of the counts that was admitted early
 */
public record BacklogSummary(
        long next,
        int ready,
        int leased,
        int blocked,
        int open,
        int allowance,
        int heldMax,
        boolean isDue,
        Early early) {
    public record Early(int ready, int blocked, int open) {
        static final Early NONE = new Early(0, 0, 0);
    }

    /** Leaves out the messages that were admitted early, which must not keep the queue from reading older ones. */
    public BacklogSummary withoutEarly() {
        return early.open == 0
                ? this
                : new BacklogSummary(
                        next,
                        ready - early.ready,
                        leased,
                        blocked - early.blocked,
                        open - early.open,
                        allowance,
                        heldMax,
                        isDue,
                        Early.NONE);
    }

    public boolean isCircuitOpen() {
        return allowance < Integer.MAX_VALUE;
    }
}
