package io.mq.grpc.flow;

import java.util.function.BooleanSupplier;

/**
 * Adapts the number of bytes that a consumer is sent in one response. The size doubles each time the socket drains, and
 * stays at the minimum while memory for unsent responses is low.
 *
 * <p>Not thread-safe. Guarded by the lock of the owning stream.
 */
public final class FrameSize {

    /** The initial limit on the response size. It is large enough to deliver small messages efficiently. */
    public static final int MIN = 64 << 10;

    /**
     * The highest limit on the response size. Larger responses would not increase throughput, and would delay other
     * calls on the connection.
     */
    public static final int MAX = 1 << 20;

    /** The size up to which a stream's responses grow. The copies of a larger one would not fit the processor's cache. */
    static final int STREAM_MAX = 512 << 10;

    private final BooleanSupplier isMemoryShort;
    private int size = MIN;

    public FrameSize(BooleanSupplier isMemoryShort) {
        this.isMemoryShort = isMemoryShort;
    }

    /** Returns the maximum size in bytes of the next response. */
    public int next() {
        return isMemoryShort.getAsBoolean() ? MIN : size;
    }

    /**
     * Records a sent response. The size limit grows if the response used at least half of the limit and the socket
     * accepted it at once.
     */
    public void sent(int bytes, boolean isWritten) {
        if (isWritten && bytes >= size / 2) {
            drained();
        }
    }

    /** Doubles the limit on the response size, up to the maximum. Called when the send buffer has drained. */
    public void drained() {
        size = Math.min(STREAM_MAX, size * 2);
    }
}
