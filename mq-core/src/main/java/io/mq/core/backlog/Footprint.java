package io.mq.core.backlog;

import java.nio.ByteBuffer;

/**
 * The estimated heap usage of queue state, in bytes.
 *
 * @param peak the size that the state can reach without new messages, leases, failure reasons or edits
 * @param reasons the size of the consumers' failure reasons, including their copies while a checkpoint is written
 * @param checkpoint the size of all serialized pages while a checkpoint is written or loaded
 */
public record Footprint(long used, long peak, long reasons, long checkpoint) {
    public static final Footprint NONE = new Footprint(0, 0, 0, 0);

    /** The maximum number of heap bytes that one more message adds. */
    public static final int MESSAGE_BYTES_MAX = Slot.HEAP_BYTES
            + CompactAttributes.HEAP_BYTES
            + Long.BYTES
            + KeyOrder.KEY_HEAP_BYTES
            + CircuitBreaker.KEY_HEAP_BYTES;

    /** The maximum number of additional heap bytes that the first message of a queue adds. */
    public static final int QUEUE_BYTES_MAX =
            Backlog.EMPTY_HEAP_BYTES + Backlog.MAPS_HEAP_BYTES + Slots.PAGE_HEAP_BYTES;

    public static Footprint of(long bytes) {
        return new Footprint(bytes, bytes, 0, 0);
    }

    /** Returns the maximum footprint of one more failure reason. */
    public static Footprint ofReason(String reason) {
        long bytes = SharedValues.ENTRY_HEAP_BYTES + MessageAttributes.HEAP_BYTES + 2L * reason.length();
        return new Footprint(bytes, bytes, bytes + 2L * reason.length(), 2L * reason.length());
    }

    /** Returns the footprint of a checkpoint page after loading. Message keys are excluded because they span pages. */
    public static Footprint ofPage(long number, ByteBuffer page) {
        if (number == Backlog.HEAD) {
            // The history and the circuit breaker use several times their serialized size on the heap.
            return of(Backlog.EMPTY_HEAP_BYTES + 6L * page.remaining());
        }
        Slots slots = new Slots();
        slots.load(page);
        return slots.footprint();
    }

    public Footprint plus(Footprint other) {
        return new Footprint(
                used + other.used, peak + other.peak, reasons + other.reasons, checkpoint + other.checkpoint);
    }

    public Footprint minus(Footprint other) {
        return new Footprint(
                used - other.used, peak - other.peak, reasons - other.reasons, checkpoint - other.checkpoint);
    }
}
