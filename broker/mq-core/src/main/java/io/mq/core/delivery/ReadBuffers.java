package io.mq.core.delivery;

import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * Reusable per-thread buffers for reading messages. Allocating a short-lived buffer of up to a megabyte for each read
 * would cause heavy GC load.
 *
 * <p>Thread-safe.
 */
public final class ReadBuffers implements IntFunction<ByteBuffer> {

    /** The maximum size of a reused buffer. Only single large messages need more, and they get a temporary buffer. */
    private static final int BYTES_MAX = 1 << 20;

    /**
     * Each thread's buffer. The references are soft so that the GC can reclaim the buffers, because the read pool can
     * grow to hundreds of threads while reads of large batches wait for memory.
     */
    private final ThreadLocal<SoftReference<ByteBuffer>> buffers =
            ThreadLocal.withInitial(() -> new SoftReference<>(null));

    /** Returns an empty buffer that is valid until this thread's next call. */
    @Override
    public ByteBuffer apply(int bytes) {
        if (bytes > BYTES_MAX) {
            return ByteBuffer.allocate(bytes);
        }
        ByteBuffer buffer = buffers.get().get();
        if (buffer == null || buffer.capacity() < bytes) {
            int doubled = buffer == null ? 0 : 2 * buffer.capacity();
            buffer = ByteBuffer.allocate(Math.min(BYTES_MAX, Math.max(bytes, doubled)));
            buffers.set(new SoftReference<>(buffer));
        }
        return buffer.clear().limit(bytes).slice();
    }
}
