package io.mq.batch;

import java.nio.ByteBuffer;

/** Copies small, long-lived slices of a buffer, which would otherwise keep the whole buffer in memory. */
public final class Slices {

    private Slices() {}

    /**
     * Returns the remaining bytes of the slice. Returns a copy if the slice would otherwise keep more than
     * {@code wastedBytesMax} unused bytes of its backing array in memory.
     */
    @SuppressWarnings("ByteBufferBackingArray") // Only the length of the backing array is used.
    public static ByteBuffer detach(ByteBuffer slice, int wastedBytesMax) {
        if (slice.hasArray() && slice.array().length - slice.remaining() <= wastedBytesMax) {
            return slice.duplicate();
        }
        byte[] copy = new byte[slice.remaining()];
        slice.get(slice.position(), copy);
        return ByteBuffer.wrap(copy);
    }
}
