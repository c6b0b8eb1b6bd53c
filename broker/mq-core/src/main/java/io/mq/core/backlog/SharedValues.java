package io.mq.core.backlog;

import java.util.function.ToIntFunction;

/**
 * Interns values with reference counting, so that slots share equal values. Also tracks the heap size of the values.
 */
final class SharedValues<T> {
    /** The heap size of a {@link Use} and its map entry. */
    static final int ENTRY_HEAP_BYTES = 64;

    private final ShrinkingMap<T, Use<T>> uses = new ShrinkingMap<>();
    private final ToIntFunction<T> heapBytesOf;
    private long heapBytes;

    /** The entry last looked up, or null. Avoids a hash lookup, because consecutive slots usually share a value. */
    private Use<T> recent;

    private static final class Use<T> {
        final T value;
        int count;

        Use(T value) {
            this.value = value;
        }
    }

    SharedValues(ToIntFunction<T> heapBytesOf) {
        this.heapBytesOf = heapBytesOf;
    }

    /** Returns the shared instance that equals the value, and increments its reference count. */
    T acquire(T value) {
        Use<T> use = useOf(value);
        if (use == null) {
            use = new Use<>(value);
            uses.put(value, use);
            heapBytes += ENTRY_HEAP_BYTES + heapBytesOf.applyAsInt(value);
        }
        use.count++;
        return use.value;
    }

    void release(T value) {
        if (--useOf(value).count == 0) {
            recent = null;
            uses.remove(value);
            heapBytes -= ENTRY_HEAP_BYTES + heapBytesOf.applyAsInt(value);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Only the same instance may be shared.
    private Use<T> useOf(T value) {
        if (recent == null || recent.value != value) {
            recent = uses.get(value);
        }
        return recent;
    }

    long heapBytes() {
        return heapBytes;
    }
}
