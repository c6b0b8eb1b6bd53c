package io.mq.core.delivery;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Counts how often each message of a partition has been sent to a log group. Each owner of the partition receives one
 * contiguous offset range, so this class stores one range per owner instead of a count per message. Committed ranges
 * are dropped, and all counts are lost when the node restarts.
 *
 * <p>Not thread-safe: only the partition's current owner uses it.
 */
public final class DeliveryAttempts {

    /** The maximum number of ranges kept. The attempt count of a message stops growing at this limit. */
    private static final int RUNS_MAX = 1000;

    /** The offset ranges that were sent to previous owners. */
    private final Deque<Run> earlier = new ArrayDeque<>();

    private long from;
    private long to;

    /** The offsets that were sent to one owner. {@code from} is inclusive and {@code to} is exclusive. */
    public record Run(long from, long to) {}

    public DeliveryAttempts() {}

    /** Creates an instance from the offset ranges that the group coordinator recorded as sent to previous owners. */
    DeliveryAttempts(List<Run> runs) {
        earlier.addAll(runs);
    }

    List<Run> earlier() {
        return List.copyOf(earlier);
    }

    /** Starts the range of a new owner at the group's first uncommitted offset. */
    void begin(long offset) {
        if (to > from) {
            earlier.addLast(new Run(from, to));
        }
        earlier.removeIf(run -> run.to <= offset);
        if (earlier.size() > RUNS_MAX) {
            earlier.removeFirst();
        }
        from = offset;
        to = offset;
    }

    /** Records that all messages before {@code nextOffset} have been sent. */
    void sent(long nextOffset) {
        to = nextOffset;
    }

    /** Records the delivery of an offset and returns its attempt number, starting at 1. */
    int next(long offset) {
        to = offset + 1;
        return of(offset);
    }

    /** Returns which delivery attempt it is when the current owner receives this offset. The first attempt is 1. */
    int of(long offset) {
        int attempt = 1;
        for (Run run : earlier) {
            if (run.from <= offset && offset < run.to) {
                attempt++;
            }
        }
        return attempt;
    }
}
