package io.mq.core.search;

import io.mq.core.delivery.DeliveryContext;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Topic;
import io.mq.core.message.Unpacker;
import io.mq.core.state.DelayIndex;
import io.mq.core.state.DelayIndex.PageView;
import io.mq.core.state.StateView;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Executes one step through a topic's scheduled messages, in order of due time.
 *
 * <p>A {@link DelayIndex} is ordered by offset. So each step reads all due times, a few bytes per message, and keeps the
 * earliest ones after the cursor. It then reads only those messages. The index is locked for one page at a time, so
 * that the state machine does not wait for the scan.
 *
 * <p>Each instance is used once, on a thread that may block on the disk.
 */
final class ScheduleScan {

    /** The most messages that one step examines. Their positions take about 1 MiB of heap. */
    private static final int CANDIDATES_MAX = 20_000;

    /** The most time that one step spends reading messages. */
    private static final Duration TIME_MAX = Duration.ofSeconds(1);

    /** A page of messages ends before this size, unless its only message is larger. */
    private static final int FOUND_BYTES_MAX = 2 << 20;

    private final DeliveryContext context;
    private final ScheduleQuery query;
    private final SideLogReader reader;
    private final Optional<DuePosition> after;
    private final Map<PartitionId, DelayIndex> indexes = new TreeMap<>();

    /** The number of messages that are after the cursor and within the range of due times. */
    private long ahead;

    private long unreadable;
    private long foundBytes;

    ScheduleScan(StateView state, DeliveryContext context, Topic topic, ScheduleQuery query) {
        this.context = context;
        this.query = query;
        this.reader = new SideLogReader(state, context, topic);
        this.after =
                query.cursor().isEmpty() ? Optional.empty() : Optional.of(DuePosition.parse(query.cursor(), topic));
        query.partition()
                .map(IntStream::of)
                .orElseGet(() -> IntStream.range(0, topic.partitions()))
                .forEach(partition ->
                        state.delayIndexes(topic, partition).forEach(index -> indexes.put(index.log(), index)));
    }

    SchedulePage<ScheduledMessage> messages(int messagesMax, int payloadBytesMax) {
        return step(
                query.needsContent() ? CANDIDATES_MAX : messagesMax,
                messagesMax,
                candidate -> findMatch(candidate).map(found -> {
                    Findings.Hit kept = found.detached(payloadBytesMax);
                    foundBytes += kept.record().heapBytes();
                    return new ScheduledMessage(Instant.ofEpochMilli(candidate.dueAt()), kept);
                }));
    }

    SchedulePage<Place> places() {
        return step(
                CANDIDATES_MAX,
                CANDIDATES_MAX,
                candidate -> query.needsContent()
                        ? findMatch(candidate).map(Findings.Hit::place)
                        : Optional.of(candidate.place()));
    }

    private <T> SchedulePage<T> step(int candidatesMax, int matchesMax, Function<DuePosition, Optional<T>> examine) {
        List<DuePosition> candidates = earliest(candidatesMax);
        long beginNanos = context.nanoClock().getAsLong();
        List<T> matches = new ArrayList<>();
        int scanned = 0;
        for (DuePosition candidate : candidates) {
            Optional<T> match = examine.apply(candidate);
            if (foundBytes > FOUND_BYTES_MAX && !matches.isEmpty() && match.isPresent()) {
                break;
            }
            match.ifPresent(matches::add);
            scanned++;
            if (matches.size() == matchesMax || context.nanoClock().getAsLong() - beginNanos >= TIME_MAX.toNanos()) {
                break;
            }
        }
        Optional<String> cursor =
                scanned < ahead ? Optional.of(candidates.get(scanned - 1).cursor()) : Optional.empty();
        return new SchedulePage<>(matches, scanned, ahead - scanned, unreadable, cursor);
    }

    private Optional<Findings.Hit> findMatch(DuePosition candidate) {
        Optional<Findings.Hit> message = reader.find(candidate.place());
        if (message.isEmpty() && isWaiting(candidate.place())) {
            unreadable++;
        }
        return message.filter(query::matches);
    }

    private boolean isWaiting(Place place) {
        return indexes.get(place.log()).isWaiting(place.offset());
    }

    private List<DuePosition> earliest(int max) {
        PriorityQueue<DuePosition> latestFirst = new PriorityQueue<>(Comparator.reverseOrder());
        indexes.values()
                .forEach(index -> index.forEachPage(page -> forEachAhead(page, candidate -> {
                    ahead++;
                    if (latestFirst.size() < max) {
                        latestFirst.add(candidate);
                    } else if (candidate.compareTo(latestFirst.element()) < 0) {
                        latestFirst.remove();
                        latestFirst.add(candidate);
                    }
                })));
        return latestFirst.stream().sorted().toList();
    }

    private void forEachAhead(PageView page, Consumer<DuePosition> action) {
        Optional<ByteBuffer> packed = page.stored().isEmpty()
                ? Optional.of(page.dueTimes())
                : reader.find(page.stored().get()).map(found -> found.record().payload());
        if (packed.isEmpty()) {
            // Every step meets this page, so only the first one counts its messages.
            if (after.isEmpty()) {
                unreadable += page.waiting().stream()
                        .mapToObj(page::place)
                        .filter(this::isWaiting)
                        .count();
            }
            return;
        }
        long[] dueTimes = DelayIndex.unpackNumbers(new Unpacker(packed.get().duplicate()));
        page.waiting().stream().forEach(position -> {
            DuePosition candidate = new DuePosition(dueTimes[position], page.place(position));
            if (query.coversDueTime(candidate.dueAt()) && (after.isEmpty() || candidate.compareTo(after.get()) > 0)) {
                action.accept(candidate);
            }
        });
    }
}
