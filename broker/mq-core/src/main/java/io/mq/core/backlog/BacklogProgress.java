package io.mq.core.backlog;

import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.RestoreQueueCommand;
import io.mq.core.command.queue.RestoreQueueCommand.Failed;
import io.mq.core.command.queue.RestoreQueueCommand.Failure;
import io.mq.core.command.queue.RestoreQueueCommand.OffsetRange;
import io.mq.core.message.DeliveryState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads and restores the progress of a backlog, for the backup of a topic. Only the state machine's thread may restore. */
public final class BacklogProgress {

    /** The slots and ranges that one page examines, which bounds the time for which the backlog is locked. */
    private static final int STEPS_MAX = 1000;

    private final Backlog backlog;
    private final Slots slots;
    private final EarlyOffsets early;
    private final Transitions transitions;

    /** @param next where the next page begins, or empty on the last page */
    public record Finished(List<OffsetRange> ranges, OptionalLong next) {
        public static final Finished NONE = new Finished(List.of(), OptionalLong.empty());
    }

    BacklogProgress(Backlog backlog, Slots slots, EarlyOffsets early, Transitions transitions) {
        this.backlog = backlog;
        this.slots = slots;
        this.early = early;
        this.transitions = transitions;
    }

    /** Lists the offsets that have left the queue, for example by an ack. A dead message has not left it. */
    public Finished finished(long fromInclusive) {
        synchronized (backlog) {
            List<OffsetRange> ranges = new ArrayList<>();
            long at = nextRead(fromInclusive);
            for (int steps = 0; steps < STEPS_MAX && at != Long.MAX_VALUE; steps++) {
                Slot slot = slots.covering(at);
                long end = slot == null ? endOfFinished(at) : slot.end();
                if (slot == null) {
                    ranges.add(new OffsetRange(at, end));
                }
                at = nextRead(end);
            }
            return new Finished(ranges, at == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(at));
        }
    }

    private long nextRead(long from) {
        return from < backlog.next() ? from : early.nextPresent(from);
    }

    private long endOfFinished(long start) {
        long unread = start < backlog.next() ? backlog.next() : early.nextAbsent(start);
        return Math.min(
                unread, slots.from(start).findFirst().map(slot -> slot.offset).orElse(unread));
    }

    /** @param log the offsets that the partition has now. Others are ignored. */
    public int restore(RestoreQueueCommand command, OffsetRange log) {
        synchronized (backlog) {
            int changed = 0;
            for (Failed failed : command.failed()) {
                long offset = failed.message().offset();
                if (log.start() <= offset && offset < log.end() && tryFail(failed.message(), failed.failure())) {
                    changed++;
                }
            }
            for (OffsetRange range : command.finished()) {
                for (long offset = range.start(); offset < Math.min(range.end(), log.end()); offset++) {
                    changed += tryFinish(offset) ? 1 : 0;
                }
            }
            backlog.advanceTo(backlog.next(), DeliveryState.DONE);
            return changed;
        }
    }

    /**
     * Also brings back a message that has left the queue without an ack, because it may have expired or been filtered
     * just now.
     */
    private boolean tryFail(Arrival message, Failure failure) {
        if (slots.covering(message.offset()) == null) {
            if (!backlog.hasReadUnderLock(message.offset())) {
                early.add(message.offset());
            } else if (backlog.finalStateOf(message.offset()).equals(Optional.of(DeliveryState.DONE))) {
                return false;
            }
            backlog.add(message, false);
        }
        Slot slot = slots.covering(message.offset());
        if (!isWaiting(slot)) {
            return false;
        }
        Status status = switch (failure.state()) {
            case DELAYED -> Status.DELAYED;
            case PARKED -> Status.PARKED;
            case DEAD -> Status.DEAD_LETTER_PENDING;
        };
        slot.attempts = failure.attempts();
        transitions.setAside(slot, status, failure.time(), failure.cause().map(Cause::valueOf), failure.reason());
        return true;
    }

    private boolean tryFinish(long offset) {
        if (!backlog.hasReadUnderLock(offset)) {
            backlog.passOver(offset, offset + 1, DeliveryState.DONE);
            early.add(offset);
            return true;
        }
        Slot slot = slots.find(offset);
        if (slot == null || !isWaiting(slot)) {
            return false;
        }
        transitions.end(slot, DeliveryState.DONE);
        return true;
    }

    private static boolean isWaiting(Slot slot) {
        return slot.status == Status.READY || slot.status == Status.BLOCKED;
    }
}
