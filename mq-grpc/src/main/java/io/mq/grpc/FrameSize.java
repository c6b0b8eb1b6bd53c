package io.mq.grpc;

import java.util.function.BooleanSupplier;

/**
 * How much a consumer is sent at a time. Doubles with each piece that its socket takes, and is small while the memory for
 * unsent responses is short.
 *
 * <p>Not thread-safe; its stream guards it.
 */
final class FrameSize {

    /** What every consumer gets without asking: small messages are cheap in pieces of this size already. */
    static final int MIN = 64 << 10;

    /** More makes nothing faster, and others wait longer for the socket. */
    static final int MAX = 1 << 20;

    private final BooleanSupplier isMemoryShort;
    private int size = MIN;

    FrameSize(BooleanSupplier isMemoryShort) {
        this.isMemoryShort = isMemoryShort;
    }

    /** The size of the next piece, for a consumer that is ready for it. */
    int next() {
        return isMemoryShort.getAsBoolean() ? MIN : size;
    }

    /** A piece was sent; says whether the socket took it at once. */
    void sent(int bytes, boolean isTaken) {
        if (isTaken && bytes >= size / 2) {
            drained();
        }
    }

    /** The socket has taken what was sent. */
    void drained() {
        size = Math.min(MAX, size * 2);
    }
}
