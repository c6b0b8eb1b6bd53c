package io.mq.core.state.queue;

import io.mq.batch.Priority;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.ArrayList;
import java.util.List;

/**
 * An upper bound of the priority at each offset of a partition, as a few ranges. The last range is open, and the offsets
 * before the first one have the default priority. Immutable.
 */
public final class PriorityRanges {
    static final PriorityRanges EMPTY = new PriorityRanges(List.of());

    /** Beyond this number, neighbouring ranges merge, which makes a search read more. */
    private static final int RANGES_MAX = 32;

    private record Range(long start, int priorityMax) {}

    private final List<Range> ranges;

    private PriorityRanges(List<Range> ranges) {
        this.ranges = ranges;
    }

    /** Returns whether all messages have the default priority. */
    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns the first offset from {@code from} on that may have at least a priority, or {@link Long#MAX_VALUE}. */
    public long firstAtLeast(int priority, long from) {
        int index = indexOf(from);
        if (priorityOf(index) >= priority) {
            return from;
        }
        while (++index < ranges.size()) {
            if (priorityOf(index) >= priority) {
                return ranges.get(index).start;
            }
        }
        return Long.MAX_VALUE;
    }

    /** Returns -1 for an offset before the first range. */
    private int indexOf(long offset) {
        int index = ranges.size() - 1;
        while (index >= 0 && ranges.get(index).start > offset) {
            index--;
        }
        return index;
    }

    private int priorityOf(int index) {
        return index < 0 ? Priority.DEFAULT : ranges.get(index).priorityMax;
    }

    /** Returns the ranges after a batch was appended. */
    PriorityRanges append(long baseOffset, int priorityMax) {
        // Later ranges exist if a recovery has shortened the log.
        int last = indexOf(baseOffset - 1);
        if (last == ranges.size() - 1 && priorityOf(last) == priorityMax) {
            return this;
        }
        List<Range> longer = new ArrayList<>(ranges.subList(0, last + 1));
        longer.add(new Range(baseOffset, priorityMax));
        if (longer.size() > RANGES_MAX) {
            mergeCheapest(longer);
        }
        return new PriorityRanges(longer);
    }

    /** Merges the two closed ranges for which that raises the bounds least. */
    private static void mergeCheapest(List<Range> ranges) {
        int cheapest = 0;
        long lowestCost = Long.MAX_VALUE;
        for (int i = 0; i + 2 < ranges.size(); i++) {
            int step = ranges.get(i + 1).priorityMax - ranges.get(i).priorityMax;
            int raised = step > 0 ? i : i + 1;
            long cost = Math.abs(step) * (ranges.get(raised + 1).start - ranges.get(raised).start);
            if (cost < lowestCost) {
                lowestCost = cost;
                cheapest = i;
            }
        }
        Range first = ranges.remove(cheapest);
        ranges.set(cheapest, new Range(first.start, Math.max(first.priorityMax, ranges.get(cheapest).priorityMax)));
    }

    /** Returns the ranges that matter from an offset on. */
    PriorityRanges from(long offset) {
        int index = indexOf(offset);
        int first = priorityOf(index) == Priority.DEFAULT ? index + 1 : index;
        return new PriorityRanges(List.copyOf(ranges.subList(first, ranges.size())));
    }

    long heapBytes() {
        return 120 + 32L * ranges.size();
    }

    void pack(Packer out) {
        out.addAll(ranges, range -> out.add(range.start).add(range.priorityMax));
    }

    public static PriorityRanges unpack(Unpacker in) {
        return new PriorityRanges(in.nextList(() -> new Range(in.nextLong(), in.nextInt())));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PriorityRanges that && ranges.equals(that.ranges);
    }

    @Override
    public int hashCode() {
        return ranges.hashCode();
    }
}
