package io.mq.core.backlog;

import io.mq.core.message.DeliveryState;
import io.mq.core.message.PartitionId;
import java.util.stream.Stream;

/**
 * Predicts and applies what a purge or a trim does to a backlog. Only the state machine's thread may apply.
 *
 * <p>Prepared messages are dropped like the others. Their transaction can still be decided, because a decision ignores
 * messages that have left the queue.
 */
public final class BacklogPurge {

    private final Backlog backlog;
    private final Slots slots;
    private final Transitions transitions;

    BacklogPurge(Backlog backlog, Slots slots, Transitions transitions) {
        this.backlog = backlog;
        this.slots = slots;
        this.transitions = transitions;
    }

    public Loss lossBySkip(long before) {
        return backlog.withLock(
                () -> Loss.of(skipped(before), before).plus(Loss.ofUnread(0, backlog.countUnreadBelow(before))));
    }

    /** Skips the unsettled messages before an offset, and returns their number. */
    public long skip(long before) {
        synchronized (backlog) {
            long count = lossBySkip(before).unread();
            UnreadableRanges.splitAt(slots, before);
            drop(skipped(before), before, DeliveryState.SKIPPED);
            return count;
        }
    }

    /** @param log the queue's own partition, or its dead-letter partition */
    public Loss lossByTrim(PartitionId log, long before) {
        return backlog.withLock(() -> log.equals(backlog.id().partition())
                ? Loss.of(trimmed(before), before).plus(Loss.ofUnread(0, backlog.countUnreadBelow(before)))
                : Loss.of(
                        slots.from(Status.DEAD_LETTERED, 0)
                                .filter(slot -> backlog.isDroppedByTruncation(slot, log, before)),
                        Long.MAX_VALUE));
    }

    /** Drops everything that needs the records of the queue's own partition before an offset. */
    public void trim(long before) {
        synchronized (backlog) {
            UnreadableRanges.splitAt(slots, before);
            drop(trimmed(before), before, DeliveryState.REMOVED);
            // A message that was edited and then dead-lettered stays, but must not hold its original in the partition.
            below(before)
                    .filter(slot -> slot.attributes()
                            .original()
                            .filter(original ->
                                    original.log().main().equals(backlog.id().partition()))
                            .isPresent())
                    .forEach(slot -> slots.setAttributes(slot, slot.attributes().withoutOriginal()));
        }
    }

    /** Returns the offset of the first message appended at or after a time, but at most {@code offsetMax}. */
    public long offsetAtTime(long timeMillis, long offsetMax) {
        return backlog.withLock(() -> below(offsetMax)
                .filter(slot -> slot.appendedAt >= timeMillis)
                .mapToLong(slot -> slot.offset)
                .findFirst()
                .orElse(offsetMax));
    }

    private Stream<Slot> skipped(long before) {
        return below(before).filter(slot -> !slot.status.isDead());
    }

    /** Includes the dead messages that have no dead letter yet, because a full disk may have no space for one. */
    private Stream<Slot> trimmed(long before) {
        return below(before).filter(slot -> slot.status != Status.DEAD_LETTERED);
    }

    private Stream<Slot> below(long offset) {
        return slots.from(0).takeWhile(slot -> slot.offset < offset);
    }

    private void drop(Stream<Slot> dropped, long before, DeliveryState why) {
        dropped.toList().forEach(slot -> transitions.end(slot, why));
        backlog.advanceTo(before, why);
    }
}
