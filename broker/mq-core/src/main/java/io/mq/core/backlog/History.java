package io.mq.core.backlog;

import io.mq.core.message.DeliveryState;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Records what became of the messages that have left a queue. It keeps a total for each final state. It also keeps the
 * most recent offset ranges of messages that were not acked but, for example, skipped or expired.
 */
final class History {
    private static final int RANGES_MAX = 256;
    private static final int RANGE_HEAP_BYTES = 36;

    /** The offsets that {@link #skipped} spans at most, which take 32 KiB. */
    private static final int SKIPPED_SPAN = 1 << 18;

    private record Range(long from, long to, DeliveryState end) {}

    private final Deque<Range> ranges = new ArrayDeque<>(0);
    private final Map<DeliveryState, Long> totals = new EnumMap<>(DeliveryState.class);

    /**
     * The lowest offset from which the history is complete. The final state of an earlier message may be unknown,
     * because old entries are evicted from {@code ranges}.
     */
    private long completeFrom;

    /** The messages that were cancelled by id. They also count as skipped. Always 0 below feature level 10. */
    private long cancelled;

    /**
     * The evicted ranges of skipped messages, relative to {@link #completeFrom}; null until the first cancellation.
     * Forgetting a cancellation deep in the backlog would hide the outcome of all the messages that still wait before it.
     */
    private BitSet skipped;

    /**
     * The total of skipped messages at the queue's first command of feature level 11, and -1 until then. It includes those
     * before the group's start, and those that older seeks delivered again.
     */
    private long skippedBefore = -1;

    private long replays;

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
            evict(ranges.removeFirst());
        }
    }

    private void evict(Range range) {
        boolean isKept = skipped != null && range.end == DeliveryState.SKIPPED;
        long from = Math.max(completeFrom, isKept ? range.to - SKIPPED_SPAN : range.to);
        if (skipped != null && !skipped.isEmpty() && from > completeFrom) {
            skipped = skipped.get(bitOf(from), SKIPPED_SPAN);
        }
        completeFrom = from;
        if (isKept) {
            skipped.set(bitOf(range.from), bitOf(range.to));
        }
    }

    private int bitOf(long offset) {
        return (int) Math.max(0, Math.min(SKIPPED_SPAN, offset - completeFrom));
    }

    void countCancellation() {
        cancelled++;
        skipped = Objects.requireNonNullElseGet(skipped, BitSet::new);
    }

    boolean hasCancellations() {
        return cancelled > 0;
    }

    void startCountingSkips() {
        skippedBefore = countsSkips() ? skippedBefore : total(DeliveryState.SKIPPED);
    }

    boolean countsSkips() {
        return skippedBefore >= 0;
    }

    long countSkips() {
        return countsSkips() ? total(DeliveryState.SKIPPED) - skippedBefore : 0;
    }

    /** Returns a number that grows when a seek or a skip outdates a scan past busy keys. */
    long revision() {
        return total(DeliveryState.SKIPPED) - cancelled + replays;
    }

    void replayFrom(long offset) {
        // The number of replays is stored only with that count.
        startCountingSkips();
        replays++;
        forgetFrom(offset);
    }

    void forgetFrom(long offset) {
        List<Range> kept = ranges.stream()
                .filter(range -> range.from < offset)
                .map(range -> new Range(range.from, Math.min(range.to, offset), range.end))
                .toList();
        ranges.clear();
        ranges.addAll(kept);
        skipped = skipped == null ? null : skipped.get(0, bitOf(offset));
        completeFrom = Math.min(completeFrom, offset);
    }

    /** Returns the final state of the message at an offset, or empty if the history no longer covers it. */
    Optional<DeliveryState> finalStateOf(long offset) {
        boolean isSkipped = skipped != null && skipped.get(bitOf(offset));
        return ranges.stream()
                .filter(range -> range.from <= offset && offset < range.to)
                .map(Range::end)
                .findAny()
                .or(() -> Optional.of(isSkipped ? DeliveryState.SKIPPED : DeliveryState.DONE)
                        .filter(end -> offset >= completeFrom));
    }

    long total(DeliveryState end) {
        return totals.getOrDefault(end, 0L);
    }

    int heapBytes() {
        return ranges.size() * RANGE_HEAP_BYTES + (skipped == null ? 0 : skipped.length() / Byte.SIZE);
    }

    void pack(Packer out) {
        out.add(completeFrom)
                .addAll(ranges, range -> out.add(range.from).add(range.to).add(range.end));
        out.addAll(totals.entrySet(), total -> out.add(total.getKey()).add(total.getValue()));
    }

    /** Writes nothing below feature level 10, where no field follows it in its page. */
    void packCancellations(Packer out, boolean isFollowed) {
        if (isFollowed || hasCancellations()) {
            out.add(cancelled).add(ByteBuffer.wrap(skipped == null ? new byte[0] : skipped.toByteArray()));
        }
    }

    void loadCancellations(Unpacker in) {
        if (in.hasNext()) {
            cancelled = in.nextLong();
            BitSet stored = BitSet.valueOf(in.nextBytes());
            skipped = hasCancellations() ? stored : null;
        }
    }

    /** Must come last in its page, because it writes nothing below feature level 11. */
    void packSkips(Packer out) {
        if (countsSkips()) {
            out.add(skippedBefore).add(replays);
        }
    }

    void loadSkips(Unpacker in) {
        if (in.hasNext()) {
            skippedBefore = in.nextLong();
            replays = in.nextLong();
        }
    }

    void load(Unpacker in) {
        completeFrom = in.nextLong();
        ranges.addAll(in.nextList(() -> new Range(in.nextLong(), in.nextLong(), in.nextOf(DeliveryState.values()))));
        for (int rest = in.nextInt(); rest > 0; rest--) {
            totals.put(in.nextOf(DeliveryState.values()), in.nextLong());
        }
    }
}
