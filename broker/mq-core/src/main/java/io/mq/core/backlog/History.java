package io.mq.core.backlog;

import io.mq.core.message.DeliveryState;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records what became of the messages that have left a queue. It keeps a total for each final state. It also keeps the
 * most recent offset ranges of messages that were not acked but, for example, skipped or expired.
 */
final class History {
    private static final int RANGES_MAX = 256;
    private static final int RANGE_HEAP_BYTES = 36;

    private record Range(long from, long to, DeliveryState end) {}

    private final Deque<Range> ranges = new ArrayDeque<>(0);
    private final Map<DeliveryState, Long> totals = new EnumMap<>(DeliveryState.class);

    /**
     * The lowest offset from which the history is complete. The final state of an earlier message may be unknown,
     * because old entries are evicted from {@code ranges}.
     */
    private long completeFrom;

    void add(long from, long to, DeliveryState end) {
        if (from >= to) {
            return;
        }
        totals.merge(end, to - from, Long::sum);
        if (end == DeliveryState.DONE) {
            return;
        }
        Range last = ranges.peekLast();
        boolean extendsLast = last != null && last.to == from && last.end == end;
        ranges.add(new Range(extendsLast ? ranges.removeLast().from : from, to, end));
        if (ranges.size() > RANGES_MAX) {
            completeFrom = Math.max(completeFrom, ranges.removeFirst().to);
        }
    }

    void forgetFrom(long offset) {
        List<Range> kept = ranges.stream()
                .filter(range -> range.from < offset)
                .map(range -> new Range(range.from, Math.min(range.to, offset), range.end))
                .toList();
        ranges.clear();
        ranges.addAll(kept);
        completeFrom = Math.min(completeFrom, offset);
    }

    /** Returns the final state of the message at an offset, or empty if the history no longer covers it. */
    Optional<DeliveryState> finalStateOf(long offset) {
        return ranges.stream()
                .filter(range -> range.from <= offset && offset < range.to)
                .map(Range::end)
                .findAny()
                .or(() -> Optional.of(DeliveryState.DONE).filter(done -> offset >= completeFrom));
    }

    long total(DeliveryState end) {
        return totals.getOrDefault(end, 0L);
    }

    int heapBytes() {
        return ranges.size() * RANGE_HEAP_BYTES;
    }

    void pack(Packer out) {
        out.add(completeFrom)
                .addAll(ranges, range -> out.add(range.from).add(range.to).add(range.end));
        out.addAll(totals.entrySet(), total -> out.add(total.getKey()).add(total.getValue()));
    }

    void load(Unpacker in) {
        completeFrom = in.nextLong();
        ranges.addAll(in.nextList(() -> new Range(in.nextLong(), in.nextLong(), in.nextOf(DeliveryState.values()))));
        for (int rest = in.nextInt(); rest > 0; rest--) {
            totals.put(in.nextOf(DeliveryState.values()), in.nextLong());
        }
    }
}
