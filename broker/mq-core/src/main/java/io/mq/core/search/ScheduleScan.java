package io.mq.core.search;

import io.mq.core.delivery.DeliveryContext;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Unpacker;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.StateView;
import io.mq.core.state.queue.DelayIndex;
import io.mq.core.state.queue.DelayIndex.PageView;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Executes one request on a topic's scheduled messages.
 *
 * <p>A pass visits the messages in the order in which they are stored, because following their due times would need a
 * random read for each. To list a page, a pass keeps the earliest matches and skips whatever is due later than those. A
 * pass that reaches a limit continues in the next request. A {@link DelayIndex} is locked only to copy one page, so the
 * state machine does not wait for the scan.
 *
 * <p>Each instance is used once, on a thread that may block on the disk.
 */
final class ScheduleScan {

    /** The most locations that one request returns. They take about 500 KiB of heap. */
    private static final int PLACES_MAX = 20_000;

    /** The most time that one request spends on the pass, and again on loading the messages that it returns. */
    private static final Duration TIME_MAX = Duration.ofSeconds(1);

    /** The number of messages between two readings of the clock, which is also the least progress of a request. */
    private static final int CLOCK_STRIDE = 16;

    /** A page of messages ends before this size, unless its only message is larger. */
    private static final int FOUND_BYTES_MAX = 2 << 20;

    private final DeliveryContext context;
    private final Topic topic;
    private final ScheduleQuery query;
    private final SideLogReader reader;
    private final ScheduleCursor from;

    /** In reverse, so that a partition's shortest delays are cancelled first. */
    private final NavigableMap<PartitionId, DelayIndex> indexes = new TreeMap<>(Comparator.reverseOrder());

    /** The last visited message, once a limit has stopped the pass. */
    private Optional<DuePosition> stoppedAt = Optional.empty();

    /** The pass skips index pages whose messages are all due after this time. */
    private long dueAtMax = Long.MAX_VALUE;

    private long beginNanos;
    private long visited;
    private long scanned;
    private long remaining;
    private long unreadable;

    ScheduleScan(StateView state, DeliveryContext context, Topic topic, ScheduleQuery query) {
        this.context = context;
        this.topic = topic;
        this.query = query;
        this.reader = new SideLogReader(state, context, topic);
        this.from = ScheduleCursor.parse(query.cursor(), topic);
        query.partition()
                .map(IntStream::of)
                .orElseGet(() -> IntStream.range(0, topic.partitions()))
                .forEach(partition ->
                        state.delayIndexes(topic, partition).forEach(index -> indexes.put(index.log(), index)));
    }

    /** Returns the locations of the next matches, in the order of the pass. */
    SchedulePage<Place> places() {
        List<Place> places = new ArrayList<>();
        pass(
                candidate -> {
                    scanned++;
                    if (!query.needsContent()
                            || read(candidate.place()).filter(query::matches).isPresent()) {
                        places.add(candidate.place());
                    }
                },
                () -> places.size() == PLACES_MAX);
        return page(places, stoppedAt.map(last -> new ScheduleCursor(from.listed(), stoppedAt, List.of())));
    }

    /** Returns the next matches in order of due time, or none if the pass needs another request. */
    SchedulePage<ScheduledMessage> messages(int messagesMax, int payloadBytesMax) {
        int keptMax = Math.max(ScheduleCursor.EARLIEST_MAX, from.passed().isEmpty() ? messagesMax + 1 : 0);
        NavigableSet<DuePosition> earliest = new TreeSet<>(from.earliest());
        pass(
                candidate -> {
                    if ((earliest.size() < keptMax || candidate.compareTo(earliest.last()) < 0)
                            && mayMatch(candidate)) {
                        earliest.add(candidate);
                        if (earliest.size() > keptMax) {
                            earliest.pollLast();
                        }
                    }
                    if (earliest.size() == keptMax) {
                        dueAtMax = earliest.last().dueAt();
                    }
                },
                () -> false);
        return stoppedAt.isPresent()
                ? page(List.of(), Optional.of(new ScheduleCursor(from.listed(), stoppedAt, List.copyOf(earliest))))
                : load(List.copyOf(earliest), Math.min(messagesMax, keptMax - 1), payloadBytesMax);
    }

    /** Also accepts an unreadable message, so that exactly one page counts it. */
    private boolean mayMatch(DuePosition candidate) {
        if (!query.needsContent()) {
            return true;
        }
        scanned++;
        return reader.find(candidate.place()).map(query::matches).orElse(true);
    }

    private SchedulePage<ScheduledMessage> load(List<DuePosition> earliest, int max, int payloadBytesMax) {
        beginNanos = context.nanoClock().getAsLong();
        List<ScheduledMessage> messages = new ArrayList<>();
        long bytes = 0;
        int taken = 0;
        for (; taken < Math.min(max, earliest.size()) && (taken < CLOCK_STRIDE || !isOutOfTime()); taken++) {
            DuePosition next = earliest.get(taken);
            // A match from the cursor may have left the schedule since the previous request.
            Optional<Findings.Hit> found = Optional.of(next.place())
                    .filter(this::isWaiting)
                    .flatMap(this::read)
                    .filter(query::matches)
                    .map(hit -> hit.detached(payloadBytesMax));
            bytes += found.map(hit -> hit.record().heapBytes()).orElse(0);
            if (found.isPresent() && bytes > FOUND_BYTES_MAX && !messages.isEmpty()) {
                break;
            }
            found.ifPresent(hit -> messages.add(new ScheduledMessage(Instant.ofEpochMilli(next.dueAt()), hit)));
        }
        if (!query.needsContent()) {
            scanned = taken;
        }
        return page(
                messages,
                taken == earliest.size()
                        ? Optional.empty()
                        : Optional.of(
                                new ScheduleCursor(Optional.of(earliest.get(taken - 1)), Optional.empty(), List.of())));
    }

    private <T> SchedulePage<T> page(List<T> matches, Optional<ScheduleCursor> next) {
        return new SchedulePage<>(matches, scanned, remaining, unreadable, next.map(cursor -> cursor.text(topic)));
    }

    private Optional<Findings.Hit> read(Place place) {
        Optional<Findings.Hit> message = reader.find(place);
        if (message.isEmpty() && isWaiting(place)) {
            unreadable++;
        }
        return message;
    }

    private boolean isWaiting(Place place) {
        return indexes.containsKey(place.log()) && indexes.get(place.log()).isWaiting(place.offset());
    }

    private boolean isOutOfTime() {
        return context.nanoClock().getAsLong() - beginNanos >= TIME_MAX.toNanos();
    }

    private void pass(Consumer<DuePosition> visitor, BooleanSupplier isFull) {
        beginNanos = context.nanoClock().getAsLong();
        Optional<Place> passed = from.passed().map(DuePosition::place);
        for (DelayIndex index : passed.map(last -> indexes.tailMap(last.log(), true))
                .orElse(indexes)
                .values()) {
            long first = passed.filter(last -> last.log().equals(index.log()))
                    .map(last -> last.offset() + 1)
                    .orElse(0L);
            for (var next = index.pageFrom(first);
                    next.isPresent();
                    next = index.pageFrom(next.get().end())) {
                PageView page = next.get();
                page.waiting().clear(0, (int) Math.max(0, first - page.place(0).offset()));
                if (stoppedAt.isPresent()) {
                    remaining += page.waiting().cardinality();
                } else if (page.nextDue() <= dueAtMax) {
                    dueTimesOf(page).ifPresent(dueTimes -> visit(page, dueTimes, visitor, isFull));
                }
            }
        }
    }

    private void visit(PageView page, long[] dueTimes, Consumer<DuePosition> visitor, BooleanSupplier isFull) {
        BitSet waiting = page.waiting();
        for (int at = waiting.nextSetBit(0); at >= 0; at = waiting.nextSetBit(at + 1)) {
            DuePosition candidate = new DuePosition(dueTimes[at], page.place(at));
            if (query.coversDueTime(candidate.dueAt())
                    && (from.listed().isEmpty()
                            || candidate.compareTo(from.listed().get()) > 0)) {
                visitor.accept(candidate);
            }
            if (isFull.getAsBoolean() || (++visited % CLOCK_STRIDE == 0 && isOutOfTime())) {
                stoppedAt = Optional.of(candidate);
                remaining += waiting.get(at + 1, waiting.length()).cardinality();
                return;
            }
        }
    }

    private Optional<long[]> dueTimesOf(PageView page) {
        Optional<ByteBuffer> packed = page.stored().isEmpty()
                ? Optional.of(page.dueTimes())
                : reader.find(page.stored().get()).map(found -> found.record().payload());
        // Every pass can meet damaged due times, so only the first one counts their messages.
        if (packed.isEmpty() && from.listed().isEmpty()) {
            unreadable += page.waiting().stream()
                    .mapToObj(page::place)
                    .filter(this::isWaiting)
                    .count();
        }
        return packed.map(bytes -> DelayIndex.unpackNumbers(new Unpacker(bytes.duplicate())));
    }
}
