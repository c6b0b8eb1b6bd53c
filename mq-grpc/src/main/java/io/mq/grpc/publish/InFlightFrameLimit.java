package io.mq.grpc.publish;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the number of unacknowledged frames per publish stream. Each frame that waits for the journal delays all later
 * commands, even if the frame is small. To keep latency low, the busy streams therefore share a fixed total of frames.
 * For example, a lone stream gets 512, enough for full throughput, and 64 streams get 16 each.
 *
 * <p>Thread-safe.
 */
public final class InFlightFrameLimit {

    /** The per-stream limit when few streams are busy. */
    public static final int MAX = 512;

    /** The lowest per-stream limit, however many streams are busy. */
    static final int MIN = 16;

    /** The allowance of unacknowledged frames that all busy streams share equally. */
    private static final int TOTAL = 1024;

    /** The number of streams that have unacknowledged frames. */
    private final AtomicInteger busy = new AtomicInteger();

    /** Called when a stream goes from zero to one unacknowledged frame. */
    void began() {
        busy.incrementAndGet();
    }

    /** Called when a stream's last outstanding frame has been acknowledged. */
    void ended() {
        busy.decrementAndGet();
    }

    /** Returns the current per-stream limit on unacknowledged frames. */
    int perStream() {
        return Math.clamp(TOTAL / Math.max(1, busy.get()), MIN, MAX);
    }
}
