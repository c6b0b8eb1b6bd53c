package io.mq.core.backlog;

import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.message.Place;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A view of a backlog as it will be after an {@link Admission}. With it, the dispatcher can admit messages and choose
 * among them in the same command. It changes no replicated state. Confined to one thread.
 */
public final class Lookahead {
    private final Backlog backlog;
    private final Slots slots;
    private final KeyOrder order;
    private final ReadPosition position;
    private final NavigableMap<Long, Slot> arrivals = new TreeMap<>();
    private final long next;
    private final long end;
    private final long revivals;
    private final int seeks;

    /** @param headerDigest the value last given to {@link #remember}, or 0 */
    public record Entry(long offset, Place content, long appendedAt, int attempt, int headerDigest) {}

    /** The caller must hold the backlog's lock. */
    Lookahead(Backlog backlog, Slots slots, KeyOrder order, ReadPosition position, Admission admission) {
        this.backlog = backlog;
        this.slots = slots;
        this.order = order;
        this.position = position;
        this.next = position.next();
        this.end = admission.from() > next ? next : Math.max(next, admission.to());
        this.revivals = order.revived().end();
        this.seeks = position.seeks();
        for (Arrival each : admission.arrivals()) {
            if (!position.hasRead(each.offset()) && each.offset() < end && !each.isUnreadable()) {
                arrivals.put(each.offset(), new Slot(each.offset(), each.key(), each.appendedAt(), each.bytes()));
            }
        }
    }

    /** Returns the first offset that this view does not cover. */
    public long end() {
        return end;
    }

    /** Returns a number that changes with each seek, which invalidates all earlier results of {@link #entries}. */
    public int seeks() {
        return seeks;
    }

    /**
     * Returns the messages whose earlier entries are missing or outdated, because they were parked or dead.
     *
     * @param withRetries whether to include the messages that return after a failed attempt
     */
    public RecentOffsets returned(boolean withRetries) {
        return backlog.withLock(withRetries ? order::revivedOrRetried : order::revived);
    }

    /** Returns a message of the backlog, unless it is parked or dead. */
    public Optional<Entry> find(long offset) {
        return backlog.withLock(() -> Optional.ofNullable(slots.find(offset))
                .filter(slot -> !slot.status.isParkedOrDead())
                .map(this::entryOf));
    }

    /** Returns up to {@code max} messages that are neither parked nor dead and whose header digest passes the test. */
    public List<Entry> entries(long fromOffset, IntPredicate byDigest, int max) {
        return backlog.withLock(() -> Stream.concat(
                        slots.from(fromOffset).takeWhile(slot -> slot.offset < next),
                        arrivals.tailMap(fromOffset).values().stream())
                .filter(slot -> !slot.status.isParkedOrDead() && byDigest.test(slot.headerDigest))
                .limit(max)
                .map(this::entryOf)
                .toList());
    }

    /**
     * Visits the messages that {@link #entries} omits because they were admitted early, even if the queue has read up to
     * them since this view was made. It may also visit other messages.
     */
    public void forEachEarly(LongConsumer visitor) {
        synchronized (backlog) {
            slots.from(next).filter(slot -> !slot.status.isParkedOrDead()).forEach(slot -> visitor.accept(slot.offset));
        }
    }

    private Entry entryOf(Slot slot) {
        return new Entry(
                slot.offset,
                slot.content(backlog.id().partition()),
                slot.appendedAt,
                slot.attempts + 1,
                slot.headerDigest);
    }

    /** Caches a digest of the message's headers on this node, so that later consumers need not read the record. */
    public void remember(long offset, int headerDigest) {
        synchronized (backlog) {
            Slot slot = position.hasRead(offset) ? slots.find(offset) : arrivals.get(offset);
            // After a revival or a seek, the caller may have read another version of an edited message.
            if (slot != null && order.revived().end() == revivals && position.seeks() == seeks) {
                slot.headerDigest = headerDigest;
            }
        }
    }

    /** Gives the admitted messages from an offset on their header digests, in this view only. 0 stands for unknown. */
    public void describeArrivals(long fromOffset, int[] headerDigests) {
        for (Slot slot :
                arrivals.subMap(fromOffset, fromOffset + headerDigests.length).values()) {
            slot.headerDigest = headerDigests[(int) (slot.offset - fromOffset)];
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

    /** Returns the lowest rank of a ready match in the backlog. */
    public OptionalInt firstRank(RankedOffsets matches) {
        return backlog.withLock(() -> new MessageChooser(position, slots, order, Map.of()).firstRank(matches));
    }

    /** Runs a task that chooses messages, under the backlog's lock. The task must not read the disk. */
    public void choose(Consumer<MessageChooser> task) {
        synchronized (backlog) {
            Map<Long, Slot> unread = arrivals.tailMap(position.next());
            // A priority search may have admitted some of them meanwhile.
            if (position.countRead() > position.next()) {
                unread.keySet().removeIf(position::hasRead);
            }
            task.accept(new MessageChooser(position, slots, order, unread));
        }
    }
}
