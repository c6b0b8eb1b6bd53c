package io.mq.core.backlog;

import io.mq.core.command.LeaseCommand.Admission;
import io.mq.core.command.LeaseCommand.Arrival;
import io.mq.core.message.Place;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * A view of a backlog as it will be after an {@link Admission}. With it, the dispatcher can admit messages and choose
 * among them in the same command. It changes no replicated state. Confined to one thread.
 */
public final class Lookahead {
    private final Backlog backlog;
    private final Slots slots;
    private final KeyOrder order;
    private final NavigableMap<Long, Slot> arrivals = new TreeMap<>();
    private final long next;
    private final long end;
    private final long revivals;
    private final long retries;

    /** @param traits the value last given to {@link #remember}, or 0 */
    public record Entry(long offset, Place content, long appendedAt, int attempt, int traits) {}

    /** The caller must hold the backlog's lock. */
    Lookahead(Backlog backlog, Slots slots, KeyOrder order, Admission admission) {
        this.backlog = backlog;
        this.slots = slots;
        this.order = order;
        this.next = backlog.next();
        this.end = admission.from() > next ? next : Math.max(next, admission.to());
        this.revivals = order.revivals();
        this.retries = order.retries();
        for (Arrival each : admission.arrivals()) {
            if (each.offset() >= next && each.offset() < end) {
                arrivals.put(each.offset(), new Slot(each.offset(), each.key(), each.appendedAt(), each.bytes()));
            }
        }
    }

    /** Returns the first offset that this view does not cover. */
    public long end() {
        return end;
    }

    /**
     * Returns a number that changes when earlier results of {@link #entries} may be incomplete or outdated: after a
     * seek, or when a parked or dead message returns.
     *
     * @param withAttempts whether a failed attempt also changes the number
     */
    public long revision(boolean withAttempts) {
        return revivals + (withAttempts ? retries : 0);
    }

    /** Returns up to {@code max} messages that are neither parked nor dead and whose traits pass the test. */
    public List<Entry> entries(long fromOffset, IntPredicate byTraits, int max) {
        return backlog.withLock(() -> Stream.concat(
                        slots.from(fromOffset).filter(slot -> slot.offset < next),
                        arrivals.tailMap(fromOffset).values().stream())
                .filter(slot -> !slot.status.isParkedOrDead() && byTraits.test(slot.traits))
                .limit(max)
                .map(slot -> new Entry(
                        slot.offset,
                        slot.content(backlog.id().partition()),
                        slot.appendedAt,
                        slot.attempts + 1,
                        slot.traits))
                .toList());
    }

    /** Caches a digest of the message's headers on this node, so that later consumers need not read the record. */
    public void remember(long offset, int traits) {
        synchronized (backlog) {
            Slot slot = offset < next ? slots.find(offset) : arrivals.get(offset);
            if (slot != null && order.revivals() == revivals) {
                slot.traits = traits;
            }
        }
    }

    /** Frees the parts of the set whose messages have all left the queue. */
    public void prune(RankedOffsets offsets) {
        synchronized (backlog) {
            offsets.dropUnusedPages(from -> slots.from(from)
                    .findFirst()
                    .map(slot -> Math.min(slot.offset, next))
                    .orElse(next));
        }
    }

    /** Runs a task that chooses messages, under the backlog's lock. The task must not read the disk. */
    public void choose(Consumer<MessageChooser> task) {
        synchronized (backlog) {
            task.accept(new MessageChooser(slots, order, backlog.next(), arrivals.tailMap(backlog.next())));
        }
    }
}
