package io.mq.core.backlog;

import io.mq.core.message.Expiry;
import io.mq.core.message.Place;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * {@link Notes} as a slot keeps them: the three numbers that differ from message to message, and one shared object for the
 * rest. So a nack, a dead letter or a copy adds a small, known size to a message, which can be reserved in advance.
 */
class CompactNotes {
    /** Without an expiry, which a message has from its admission on or never. */
    static final int HEAP_BYTES = 32;

    /** The notes with 0 in place of the three numbers. */
    final Notes common;

    private final long deadLetterOffset;
    private final long copyOffset;

    private static final class Expiring extends CompactNotes {
        private final long expiresAt;

        Expiring(Notes notes, Notes common) {
            super(notes, common);
            this.expiresAt = notes.expiresAt();
        }

        @Override
        long expiresAt() {
            return expiresAt;
        }

        @Override
        int heapBytes() {
            return HEAP_BYTES + Long.BYTES;
        }
    }

    private CompactNotes(Notes notes, Notes common) {
        this.common = common;
        this.deadLetterOffset = notes.deadLetter().map(Place::offset).orElse(0L);
        this.copyOffset = notes.copy().map(Place::offset).orElse(0L);
    }

    /** @param shared returns the instance to keep for the common part */
    static CompactNotes of(Notes notes, UnaryOperator<Notes> shared) {
        Notes common = shared.apply(with(notes, 0, 0, 0));
        return notes.expiresAt() == Expiry.NEVER ? new CompactNotes(notes, common) : new Expiring(notes, common);
    }

    long expiresAt() {
        return Expiry.NEVER;
    }

    int heapBytes() {
        return HEAP_BYTES;
    }

    Notes expand() {
        return with(common, expiresAt(), deadLetterOffset, copyOffset);
    }

    private static Notes with(Notes notes, long expiresAt, long deadLetterOffset, long copyOffset) {
        return new Notes(
                expiresAt,
                notes.cause(),
                notes.reason(),
                at(notes.deadLetter(), deadLetterOffset),
                at(notes.copy(), copyOffset),
                notes.isEdited(),
                notes.original(),
                notes.isSelected());
    }

    private static Optional<Place> at(Optional<Place> place, long offset) {
        return place.map(present -> new Place(present.log(), offset));
    }
}
