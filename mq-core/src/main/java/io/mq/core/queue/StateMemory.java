package io.mq.core.queue;

import io.mq.core.backlog.Backlog.Outlook;
import io.mq.core.backlog.Footprint;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.state.StateView;

/**
 * Keeps the state of all queues and scheduled messages within one and a half times {@code mq.queues.state-bytes-max}.
 * Applying a command never asks for memory, so whoever proposes one asks here first. Settling is never refused: what it may
 * add to a message counts from the message's admission on, as the state's {@linkplain Footprint#peak peak}.
 *
 * <p>The constants are percentages of the setting. Safe for use by any thread; nothing here waits.
 */
public final class StateMemory {
    /** Of what is used. Groups without workers must not take the room of those that have some. */
    private static final int READ_AHEAD_PERCENT = 50;

    /** Of the peak. Messages alone reach the setting first, at a peak of 142 %. */
    private static final int ADMISSION_PERCENT = 146;

    /** Of the peak. Up to here, each partition may have {@link #OPEN_ASSURED} open messages. */
    private static final int ASSURED_PERCENT = 148;

    /** Of the peak. Reasons and edits leave the rest to leases. */
    private static final int OPTIONAL_PERCENT = 149;

    /** Of the peak. From here on, a partition has one lease at a time, so workers can still drain it. */
    private static final int FULL_PERCENT = 150;

    /** Of reasons. Those of retries leave room for those of dead and parked messages, which matter more. */
    private static final int RETRY_REASONS_PERCENT = 25;

    private static final int REASONS_PERCENT = 50;

    /** Of scheduled messages: about 70 million at the default. */
    private static final int SCHEDULED_PERCENT = 50;

    static final int OPEN_ASSURED = 100;

    private final StateView state;
    private final MemoryAccount account;

    /** As last measured, with all claims that the measurement may have missed. Changed under {@code this}. */
    private volatile Footprint estimate = Footprint.NONE;

    /** Guarded by {@code this}. Claims whose commands may not have been applied yet. */
    private Footprint claimed = Footprint.NONE;

    /** Guarded by {@code this}. All claims there have ever been. */
    private Footprint everClaimed = Footprint.NONE;

    private volatile Footprint measured = Footprint.NONE;
    private volatile long scheduledBytes;

    /** @param account its limit is the setting */
    public StateMemory(StateView state, MemoryAccount account) {
        this.state = state;
        this.account = account;
        measure();
    }

    /** To be called several times a second, by one thread at a time. */
    void measure() {
        Footprint appliedBefore;
        synchronized (this) {
            appliedBefore = everClaimed.minus(claimed);
        }
        scheduledBytes = state.scheduledBytes();
        Footprint found = state.backlogFootprint().plus(Footprint.of(scheduledBytes));
        account.charge(found.used() - measured.used());
        measured = found;
        synchronized (this) {
            estimate = found.plus(everClaimed.minus(appliedBefore));
        }
    }

    private long percent(int percent) {
        return account.limit() * percent / 100;
    }

    /** Whether queues admit no more messages than they are assured. */
    boolean isShort() {
        return freeBytes(measured) <= 0;
    }

    private long freeBytes(Footprint footprint) {
        return Math.min(account.limit() - footprint.used(), percent(ADMISSION_PERCENT) - footprint.peak());
    }

    /** Whether a queue may admit messages that no worker has asked for. */
    boolean mayReadAhead() {
        return estimate.used() < percent(READ_AHEAD_PERCENT);
    }

    boolean mayLease(Outlook outlook) {
        return outlook.leased() == 0 || measured.peak() < percent(FULL_PERCENT);
    }

    /** How many messages a queue may admit. */
    long room(Outlook outlook) {
        Footprint now = estimate;
        long assured = Math.min(OPEN_ASSURED - outlook.open(), messagesIn(percent(ASSURED_PERCENT) - now.peak()));
        return Math.max(0, Math.max(messagesIn(freeBytes(now)), assured));
    }

    /** Rounded up, so that the room ends when the limit is reached. */
    private static long messagesIn(long bytes) {
        return -Math.floorDiv(-bytes, Footprint.MESSAGE_BYTES_MAX);
    }

    /** @throws BrokerException {@link Reason#LIMIT_REACHED} */
    public void requireRoomToSchedule() {
        if (scheduledBytes >= percent(SCHEDULED_PERCENT)) {
            throw account.refusal(
                    Reason.LIMIT_REACHED,
                    "scheduled messages may take half of it; wait until some are due, cancel some");
        }
        requireBelow(FULL_PERCENT);
    }

    /** @throws BrokerException {@link Reason#LIMIT_REACHED} */
    void requireRoomToEdit() {
        requireBelow(OPTIONAL_PERCENT);
    }

    private void requireBelow(int peakPercent) {
        if (measured.peak() >= percent(peakPercent)) {
            throw account.refusal(Reason.LIMIT_REACHED, "settle, redrive or skip some messages");
        }
    }

    Claim claim() {
        return new Claim();
    }

    /** The memory that one command may add. To be closed when the command has been applied, or has failed. */
    final class Claim implements AutoCloseable {
        /** Guarded by the enclosing instance. */
        private Footprint own = Footprint.NONE;

        /** Returns for how many of the wanted messages there is room. */
        int addMessages(Outlook outlook, int wanted) {
            synchronized (StateMemory.this) {
                int count = (int) Math.min(wanted, room(outlook));
                int queueBytes = count > 0 && outlook.open() == 0 ? Footprint.QUEUE_BYTES_MAX : 0;
                add(Footprint.of((long) count * Footprint.MESSAGE_BYTES_MAX + queueBytes));
                return count;
            }
        }

        /** Gives back the room of messages that were not admitted after all. */
        void removeMessages(int count) {
            synchronized (StateMemory.this) {
                add(Footprint.of((long) -count * Footprint.MESSAGE_BYTES_MAX));
            }
        }

        /** @param isRetry false where the message becomes dead or parked */
        boolean tryAddReason(String reason, boolean isRetry) {
            Footprint more = Footprint.ofReason(reason);
            synchronized (StateMemory.this) {
                Footprint after = estimate.plus(more);
                boolean fits = after.reasons() <= percent(isRetry ? RETRY_REASONS_PERCENT : REASONS_PERCENT)
                        && after.peak() <= percent(OPTIONAL_PERCENT);
                if (fits) {
                    add(more);
                }
                return fits;
            }
        }

        private void add(Footprint more) {
            own = own.plus(more);
            claimed = claimed.plus(more);
            everClaimed = everClaimed.plus(more);
            estimate = estimate.plus(more);
        }

        @Override
        public void close() {
            synchronized (StateMemory.this) {
                claimed = claimed.minus(own);
                own = Footprint.NONE;
            }
        }
    }
}
