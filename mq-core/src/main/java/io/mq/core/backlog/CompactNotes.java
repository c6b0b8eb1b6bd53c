package io.mq.core.backlog;

import io.mq.core.message.Expiry;
import io.mq.core.message.Place;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The compact form in which a slot stores its {@link Notes}. The expiry time, dead-letter offset and copy offset are
 * stored per message, and all other fields are in a shared object. A nack, dead letter or copy therefore adds a small,
 * fixed size to a message, which can be reserved in advance.
 */
class CompactNotes {
    /** The heap size without an expiry time. A message cannot gain an expiry time after it enters the backlog. */
    static final int HEAP_BYTES = 32;

    /** The shared part of the notes, in which the expiry time, dead-letter offset and copy offset are 0. */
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

    /** @param shared interns the part of the notes that messages have in common */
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
