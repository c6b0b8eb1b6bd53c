package io.mq.core.backlog;

import java.nio.ByteBuffer;

/**
 * What the state of queues takes of the heap, in estimated bytes.
 *
 * @param peak what it may grow to without further messages, leases, reasons or edits
 * @param reasons what consumers' reasons take, here and in a checkpoint that is being written
 * @param checkpoint what all of its pages take while a checkpoint writes or loads them
 */
public record Footprint(long used, long peak, long reasons, long checkpoint) {
    public static final Footprint NONE = new Footprint(0, 0, 0, 0);

    /** The most that one more message adds. */
    public static final int MESSAGE_BYTES_MAX =
            Slot.HEAP_BYTES + CompactNotes.HEAP_BYTES + Long.BYTES + KeyOrder.KEY_HEAP_BYTES + Brake.KEY_HEAP_BYTES;

    /** The most that a queue's first message adds besides. */
    public static final int QUEUE_BYTES_MAX =
            Backlog.EMPTY_HEAP_BYTES + Backlog.MAPS_HEAP_BYTES + Slots.PAGE_HEAP_BYTES;

    /** Of something that does not grow. */
    public static Footprint of(long bytes) {
        return new Footprint(bytes, bytes, 0, 0);
    }

    /** The most that one more reason adds. */
    public static Footprint ofReason(String reason) {
        long bytes = SharedValues.ENTRY_HEAP_BYTES + Notes.HEAP_BYTES + 2L * reason.length();
        return new Footprint(bytes, bytes, bytes + 2L * reason.length(), 2L * reason.length());
    }

    /** Of one page of a checkpoint once it is loaded, without the keys, which pages have in common. */
    public static Footprint ofPage(long number, ByteBuffer page) {
        if (number == Backlog.HEAD) {
            // History and brake take several times their packed size.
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
