package io.mq.core.recover;

import io.mq.core.message.topic.TieredSegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** The offsets from {@code start} (inclusive) to {@code end} (exclusive). */
record Range(long start, long end) {

    static Range of(TieredSegment object) {
        return new Range(object.baseOffset(), object.endOffset());
    }

    boolean overlaps(Range other) {
        return start < other.end && other.start < end;
    }

    long count() {
        return end - start;
    }

    /** Returns the parts of this range that none of the others covers, in ascending order. */
    List<Range> without(Collection<Range> others) {
        List<Range> rest = new ArrayList<>();
        long next = start;
        for (Range other :
                others.stream().sorted(Comparator.comparingLong(Range::start)).toList()) {
            rest.add(new Range(next, Math.min(end, other.start)));
            next = Math.max(next, other.end);
        }
        rest.add(new Range(next, end));
        return rest.stream().filter(range -> range.count() > 0).toList();
    }

    @Override
    public String toString() {
        return count() == 1 ? Long.toString(start) : start + "-" + (end - 1);
    }
}
