package io.mq.core.backlog;

import io.mq.core.command.queue.LeaseCommand.Choice;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.message.group.RetryPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Chooses the messages that one lease command names, for one member after another. No message is chosen twice. Valid
 * only within {@link Lookahead#choose}.
 */
public final class MessageChooser {
    private final ReadPosition read;
    private final Slots slots;
    private final KeyOrder order;
    private final long next;
    private final Map<Long, Slot> arrivals;
    private final Map<Long, Slot> firstArrivalByKey = new HashMap<>();
    private final Set<Slot> taken = new HashSet<>();
    private final boolean hasKeys;

    /** For each consumer id, the last message that it holds of each key with waiting messages. Null until needed. */
    private Map<String, List<Slot>> lastHeldByConsumer;

    private LongPredicate isExcluded = offset -> false;

    /** Why no further message was chosen. */
    public enum Stop {
        NO_MATCH,
        FULL,
        /** A more urgent message may be about to become available. */
        OUTRANKED,
        /** The next message may have crashed its last consumer, and the member holds too many others. */
        SUSPECT,
        /** Like {@link #SUSPECT}, and the message has only one attempt left. */
        LAST_ATTEMPT
    }

    /**
     * @param keys the offset of the first chosen message, by key digest
     * @param firstRank the rank of the first message that the member could take, even if it was not chosen
     */
    public record Result(List<Choice> choices, Map<Long, Long> keys, Stop stop, OptionalInt firstRank) {}

    /**
     * The ranks that a member may take.
     *
     * @param first the limit for the first message
     * @param further the limit for further messages, unless they have the rank of the first one
     */
    public record RankLimits(int first, int further) {}

    /** A key digest, with the offset and the failed attempts of its ready message. */
    public record ReadyKey(long key, long offset, int attempts) {}

    /**
     * The keys that a member may take.
     *
     * @param mayStart tests whether the member may take a ready message with a key
     * @param isNew tests whether a key has no owner yet
     * @param newKeysMax at least 1. The choice ends at the next new key, so that no later message overtakes it.
     */
    public record KeyAffinity(Predicate<ReadyKey> mayStart, Predicate<ReadyKey> isNew, int newKeysMax) {}

    /** @param arrivals temporary slots for the messages that the queue is about to read, in offset order */
    MessageChooser(ReadPosition read, Slots slots, KeyOrder order, Map<Long, Slot> arrivals) {
        this.slots = slots;
        this.order = order;
        this.read = read;
        this.next = read.next();
        this.arrivals = arrivals;
        Map<Long, Slot> lastByKey = new HashMap<>();
        for (Slot slot : arrivals.values()) {
            Slot before = slot.key == Slot.NO_KEY ? null : lastByKey.put(slot.key, slot);
            if (before != null) {
                before.nextOfKey = slot;
            } else if (order.firstOf(slot.key).isPresent()) {
                firstArrivalByKey.put(slot.key, slot);
            } else {
                slot.status = Status.READY;
            }
        }
        this.hasKeys = order.hasKeys() || !lastByKey.isEmpty();
    }

    /** Leaves out the ready messages at some offsets, because commands in flight name them. */
    public void exclude(LongPredicate offsets) {
        isExcluded = offsets;
    }

    public boolean hasKeys() {
        return hasKeys;
    }

    /** Returns the lowest rank of a ready match. */
    OptionalInt firstRank(RankedOffsets matches) {
        long position = nextReady(matches, 0, any -> true);
        return position == RankedOffsets.NONE ? OptionalInt.empty() : OptionalInt.of(RankedOffsets.rankOf(position));
    }

    /** Counts the new keys among the first {@code messagesMax} ready matches that belong to no member. */
    public int countNewKeys(RankedOffsets matches, Predicate<ReadyKey> isNew, int messagesMax) {
        return (int) LongStream.iterate(
                        nextReady(matches, 0, isNew),
                        position -> position != RankedOffsets.NONE,
                        position -> nextReady(matches, position + 1, isNew))
                .limit(messagesMax)
                .filter(position -> find(RankedOffsets.offsetOf(position)).key != Slot.NO_KEY)
                .count();
    }

    /**
     * @param matches the messages that the member wants, in the order in which it wants them
     * @param isOwn tests whether the member holds a lease; empty unless it takes the successors of its messages
     * @param turnDistance present if keys this far behind a busy key of the same rank take {@link KeyTurns}
     */
    public Result choose(
            LeaseDemand demand,
            RetryPolicy retries,
            RankedOffsets matches,
            KeyAffinity affinity,
            Optional<Predicate<Lease>> isOwn,
            RankLimits ranks,
            OptionalInt turnDistance) {
        LeaseSelection limits = new LeaseSelection(demand, retries, Integer.MAX_VALUE);
        List<Choice> choices = new ArrayList<>();
        Map<Long, Long> keys = new LinkedHashMap<>();
        // Maps the position of each blocked message that the member could take to its predecessor's offset.
        NavigableMap<Long, Long> successors = new TreeMap<>();
        if (isOwn.isPresent()) {
            for (Slot last : lastHeldBy(demand.lease().consumerId())) {
                // A key does not continue while a redriven or prepared message is at its head.
                Slot head = order.firstOf(last.key).orElseThrow();
                if (LeaseSelection.isHeld(last, isOwn.get()) && LeaseSelection.isHeld(head, isOwn.get())) {
                    addSuccessor(last, matches, successors);
                }
            }
        }
        int newKeys = 0;
        OptionalInt firstRank = OptionalInt.empty();
        long ready = nextReady(matches, 0, affinity.mayStart);
        if (turnDistance.isPresent() && ready != RankedOffsets.NONE && RankedOffsets.rankOf(ready) <= ranks.first) {
            firstRank = OptionalInt.of(RankedOffsets.rankOf(ready));
            choices.addAll(takeTurn(matches, ready, turnDistance.getAsInt(), limits));
        }
        while (ready != RankedOffsets.NONE || !successors.isEmpty()) {
            long position = successors.isEmpty() ? ready : Math.min(ready, successors.firstKey());
            int rank = RankedOffsets.rankOf(position);
            firstRank = choices.isEmpty() ? OptionalInt.of(rank) : firstRank;
            if (rank > ranks.first || rank > Math.max(ranks.further, firstRank.getAsInt())) {
                return new Result(choices, keys, Stop.OUTRANKED, firstRank);
            }
            Slot slot = find(RankedOffsets.offsetOf(position));
            boolean startsNewKey = position == ready && slot.key != Slot.NO_KEY && affinity.isNew.test(readyKey(slot));
            if (startsNewKey && ++newKeys > affinity.newKeysMax) {
                return new Result(choices, keys, Stop.FULL, firstRank);
            }
            if (!limits.tryAdd(slot)) {
                Stop isolation = slot.isAtLastRetry(retries) ? Stop.LAST_ATTEMPT : Stop.SUSPECT;
                return new Result(
                        choices, keys, choices.isEmpty() && demand.isNewBatch() ? isolation : Stop.FULL, firstRank);
            }
            taken.add(slot);
            choices.add(
                    new Choice(slot.offset, position == ready ? Choice.NO_PREDECESSOR : successors.remove(position)));
            if (position == ready) {
                ready = nextReady(matches, ready + 1, affinity.mayStart);
            }
            if (slot.key != Slot.NO_KEY && demand.takesKeyRuns()) {
                keys.putIfAbsent(slot.key, slot.offset);
                addSuccessor(slot, matches, successors);
            }
        }
        return new Result(choices, keys, choices.size() < demand.messagesMax() ? Stop.NO_MATCH : Stop.FULL, firstRank);
    }

    private List<Choice> takeTurn(RankedOffsets matches, long oldest, int distance, LeaseSelection limits) {
        Stream<Slot> candidates = LongStream.iterate(
                        nextReady(matches, oldest + distance, any -> true),
                        position -> RankedOffsets.rankOf(position) == RankedOffsets.rankOf(oldest),
                        position -> nextReady(matches, position + 1, any -> true))
                .mapToObj(position -> find(RankedOffsets.offsetOf(position)));
        List<Slot> turn = order.turns().take(find(RankedOffsets.offsetOf(oldest)), candidates, limits);
        taken.addAll(turn);
        return turn.stream()
                .map(slot -> new Choice(slot.offset, Choice.NO_PREDECESSOR))
                .toList();
    }

    private static ReadyKey readyKey(Slot slot) {
        return new ReadyKey(slot.key, slot.offset, slot.attempts);
    }

    private Slot find(long offset) {
        return read.hasRead(offset) ? slots.find(offset) : arrivals.get(offset);
    }

    /** Advances through the matches and the ready messages alternately, so that it skips long runs of either. */
    private long nextReady(RankedOffsets matches, long from, Predicate<ReadyKey> mayStartKey) {
        long position = matches.ceiling(from);
        while (position != RankedOffsets.NONE) {
            long offset = RankedOffsets.offsetOf(position);
            Slot slot = find(offset);
            long step = 1;
            if (slot != null && slot.status == Status.READY) {
                if (!isExcluded.test(offset)
                        && !taken.contains(slot)
                        && (slot.key == Slot.NO_KEY || mayStartKey.test(readyKey(slot)))) {
                    return position;
                }
            } else if (slot == null && read.hasRead(offset)) {
                matches.removeAt(position);
            } else if (offset < next) {
                Slot ready = slots.next(Status.READY, offset);
                step = (ready == null ? next : Math.min(next, ready.offset)) - offset;
            }
            position = matches.ceiling(position + step);
        }
        return position;
    }

    private void addSuccessor(Slot slot, RankedOffsets matches, Map<Long, Long> successors) {
        Slot successor = successorOf(slot);
        long position = successor == null ? RankedOffsets.NONE : matches.find(successor.offset);
        if (position != RankedOffsets.NONE) {
            successors.put(position, slot.offset);
        }
    }

    /** Returns the next message with the same key if it is blocked, and otherwise null. */
    private Slot successorOf(Slot slot) {
        Slot successor =
                slot.nextOfKey == null && read.hasRead(slot.offset) ? firstArrivalByKey.get(slot.key) : slot.nextOfKey;
        return successor != null && successor.status == Status.BLOCKED ? successor : null;
    }

    private List<Slot> lastHeldBy(String consumerId) {
        if (lastHeldByConsumer == null) {
            lastHeldByConsumer = new HashMap<>();
            if (slots.count(Status.BLOCKED) > 0 || !firstArrivalByKey.isEmpty()) {
                slots.from(Status.LEASED, 0)
                        .filter(slot -> successorOf(slot) != null)
                        .forEach(this::addLastHeld);
            }
        }
        return lastHeldByConsumer.getOrDefault(consumerId, List.of());
    }

    private void addLastHeld(Slot slot) {
        lastHeldByConsumer
                .computeIfAbsent(slot.hold.lease().consumerId(), first -> new ArrayList<>())
                .add(slot);
    }
}
