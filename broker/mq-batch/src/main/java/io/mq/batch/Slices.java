package io.mq.batch;

import java.nio.ByteBuffer;

/** Copies slices of buffers. */
public final class Slices {

    private Slices() {}

    /**
     * Returns the remaining bytes of the slice. Returns a copy if the slice would otherwise keep more than
     * {@code wastedBytesMax} unused bytes of its backing array in memory.
     */
    public static ByteBuffer detach(ByteBuffer slice, int wastedBytesMax) {
        if (isDetached(slice, wastedBytesMax)) {
            return slice.duplicate();
        }
        byte[] copy = new byte[slice.remaining()];
        slice.get(slice.position(), copy);
        return ByteBuffer.wrap(copy);
    }

    @SuppressWarnings("ByteBufferBackingArray") // Only the length of the backing array is used.
    static boolean isDetached(ByteBuffer slice, int wastedBytesMax) {
        return slice.hasArray() && slice.array().length - slice.remaining() <= wastedBytesMax;
    }

    /** Appends the remaining bytes of a slice, whose position does not change. */
    public static void put(ByteBuffer target, ByteBuffer slice) {
        if (slice.hasArray()) {
            // As measured on Java 17, put(ByteBuffer) spends longer on its checks than on copying a small payload.
            target.put(slice.array(), slice.arrayOffset() + slice.position(), slice.remaining());
        } else {
            target.put(slice.duplicate());
        }
    }
}
