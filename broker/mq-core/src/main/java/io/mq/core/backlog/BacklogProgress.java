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

    private final Object lock;
    private final Slots slots;
    private final ReadPosition position;
    private final History history;
    private final Admissions admissions;
    private final Transitions transitions;

    /** @param next where the next page begins, or empty on the last page */
    public record Finished(List<OffsetRange> ranges, OptionalLong next) {
        public static final Finished NONE = new Finished(List.of(), OptionalLong.empty());
    }

    BacklogProgress(
            Object lock,
            Slots slots,
            ReadPosition position,
            History history,
            Admissions admissions,
            Transitions transitions) {
        this.lock = lock;
        this.slots = slots;
        this.position = position;
        this.history = history;
        this.admissions = admissions;
        this.transitions = transitions;
    }

    /** Lists the offsets that have left the queue, for example by an ack. A dead message has not left it. */
    public Finished finished(long fromInclusive) {
        synchronized (lock) {
            List<OffsetRange> ranges = new ArrayList<>();
            long at = position.nextRead(fromInclusive);
            for (int steps = 0; steps < STEPS_MAX && at != Long.MAX_VALUE; steps++) {
                Slot slot = slots.covering(at);
                long end = slot == null ? endOfFinished(at) : slot.end();
                if (slot == null) {
                    ranges.add(new OffsetRange(at, end));
                }
                at = position.nextRead(end);
            }
            return new Finished(ranges, at == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(at));
        }
    }

    private long endOfFinished(long start) {
        long unread = position.nextUnread(start);
        return Math.min(
                unread, slots.from(start).findFirst().map(slot -> slot.offset).orElse(unread));
    }

    /** @param log the offsets that the partition has now. Others are ignored. */
    public int restore(RestoreQueueCommand command, OffsetRange log) {
        synchronized (lock) {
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
            position.advancePastEarly();
            return changed;
        }
    }

    /**
     * Also brings back a message that has left the queue without an ack, because it may have expired or been filtered
     * just now.
     */
    private boolean tryFail(Arrival message, Failure failure) {
        if (slots.covering(message.offset()) == null) {
            if (!position.hasRead(message.offset())) {
                position.readEarly(message.offset());
            } else if (history.finalStateOf(message.offset()).equals(Optional.of(DeliveryState.DONE))) {
                return false;
            }
            admissions.add(message, false);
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
        if (!position.hasRead(offset)) {
            position.passOverEarly(offset, DeliveryState.DONE);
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
