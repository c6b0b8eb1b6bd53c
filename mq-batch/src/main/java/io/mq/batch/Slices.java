package io.mq.batch;

import java.nio.ByteBuffer;

/** A slice of a buffer keeps the whole buffer in memory, so a small slice that lives long must be copied. */
public final class Slices {

    private Slices() {}

    /** The remaining bytes of a slice, copied unless its array is at most {@code wastedBytesMax} larger. */
    public static ByteBuffer detach(ByteBuffer slice, int wastedBytesMax) {
        return slice.hasArray() && slice.array().length - slice.remaining() <= wastedBytesMax
                ? slice.duplicate()
                : ByteBuffer.allocate(slice.remaining()).put(slice.duplicate()).flip();
    }
}
