package io.mq.core.delivery;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Counts how often each message of a partition has been sent to a log group. Instead of a counter per message, it
 * stores the offset range that each successive owner of the partition received. For example, if one owner received 0-9
 * and the next 4-12, then 4-9 were sent twice. Committed ranges are dropped, and all counts are lost when the node
 * restarts.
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

    /**
     * Creates an instance for a fetch session. {@code runs} are the offset ranges that were sent to the partition's
     * previous owners, according to the group coordinator.
     */
    DeliveryAttempts(List<Run> runs) {
        earlier.addAll(runs);
    }

    List<Run> earlier() {
        return List.copyOf(earlier);
    }

    /** Records that a new owner starts reading the partition at {@code offset}, the group's committed offset. */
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

    /** Returns the attempt number for delivering this offset to the current owner. The first attempt is 1. */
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
