package io.mq.core.backlog;

import io.mq.core.message.Expiry;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Unpacker;
import java.util.Objects;
import java.util.Optional;

/**
 * What only some messages of a queue have.
 *
 * @param reason what its consumer has said last
 * @param copy what is delivered in the place of its own record
 * @param original what it was before its first edit; empty too where that was deleted with the dead letters
 * @param isSelected whether a redrive has yet to come to it
 */
public record Notes(
        long expiresAt,
        Optional<Cause> cause,
        String reason,
        Optional<Place> deadLetter,
        Optional<Place> copy,
        boolean isEdited,
        Optional<Place> original,
        boolean isSelected) {
    /** With a few places and without the text of its reason. */
    static final int HEAP_BYTES = 200;

    static final Notes NONE = expiring(Expiry.NEVER);

    static Notes expiring(long at) {
        return new Notes(at, Optional.empty(), "", Optional.empty(), Optional.empty(), false, Optional.empty(), false);
    }

    Notes failed(Optional<Cause> newCause, String newReason) {
        return new Notes(expiresAt, newCause, newReason, deadLetter, copy, isEdited, original, isSelected);
    }

    /** The dead letter has the reason from here on, and the content unless that is an edit. */
    Notes buried(Place place) {
        Optional<Place> edit = copy.filter(any -> isEdited);
        return new Notes(expiresAt, cause, "", Optional.of(place), edit, isEdited, original, isSelected);
    }

    Notes edited(Place before, Place after) {
        Optional<Place> first = isEdited ? original : Optional.of(before);
        return new Notes(expiresAt, cause, reason, deadLetter, Optional.of(after), true, first, isSelected);
    }

    Notes contentAt(Place place) {
        return new Notes(expiresAt, cause, reason, deadLetter, Optional.of(place), isEdited, original, isSelected);
    }

    Notes originalAt(Place place) {
        return new Notes(expiresAt, cause, reason, deadLetter, copy, isEdited, Optional.of(place), isSelected);
    }

    Notes withoutDeadLetters(PartitionId log) {
        return new Notes(
                expiresAt,
                cause,
                reason,
                Optional.empty(),
                copy.equals(deadLetter) ? Optional.empty() : copy,
                isEdited,
                original.filter(place -> !place.log().equals(log)),
                isSelected);
    }

    Notes selected(boolean is) {
        return new Notes(expiresAt, cause, reason, deadLetter, copy, isEdited, original, is);
    }

    /** Retention may have taken its own record by now, and whoever brings it back wants it though its time to live is over. */
    Notes revived() {
        return new Notes(
                Expiry.NEVER, Optional.empty(), "", deadLetter, copy.or(() -> deadLetter), isEdited, original, false);
    }

    boolean isEmpty() {
        return Objects.equals(this, NONE);
    }

    int heapBytes() {
        return HEAP_BYTES + 2 * reason.length();
    }

    void pack(Packer out) {
        out.add(expiresAt)
                .addOptional(cause, out::add)
                .add(reason)
                .addOptional(deadLetter, out::add)
                .addOptional(copy, out::add)
                .add(isEdited)
                .addOptional(original, out::add)
                .add(isSelected);
    }

    static Notes unpack(Unpacker in) {
        return new Notes(
                in.nextLong(),
                in.nextOptional(() -> in.nextOf(Cause.values())),
                in.nextText(),
                in.nextOptional(in::nextPlace),
                in.nextOptional(in::nextPlace),
                in.nextFlag(),
                in.nextOptional(in::nextPlace),
                in.nextFlag());
    }
}
