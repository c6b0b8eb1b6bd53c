package io.mq.core.backlog;

import io.mq.core.message.Expiry;
import io.mq.core.message.Packer;
import io.mq.core.message.Place;
import io.mq.core.message.Unpacker;
import java.util.Objects;
import java.util.Optional;

/**
 * What only some messages of a queue have.
 *
 * @param reason what its consumer has said last
 * @param copy what is delivered in the place of its own record
 * @param isSelected whether a redrive has yet to come to it
 */
public record Notes(
        long expiresAt,
        Optional<Cause> cause,
        String reason,
        Optional<Place> deadLetter,
        Optional<Place> copy,
        boolean isEdited,
        boolean isSelected) {
    static final Notes NONE = expiring(Expiry.NEVER);

    static Notes expiring(long at) {
        return new Notes(at, Optional.empty(), "", Optional.empty(), Optional.empty(), false, false);
    }

    Notes failed(Optional<Cause> newCause, String newReason) {
        return new Notes(expiresAt, newCause, newReason, deadLetter, copy, isEdited, isSelected);
    }

    /** The dead letter has the reason from here on. */
    Notes buried(Place place) {
        return new Notes(expiresAt, cause, "", Optional.of(place), Optional.empty(), false, isSelected);
    }

    Notes copied(Place place, boolean differs) {
        return new Notes(expiresAt, cause, reason, deadLetter, Optional.of(place), isEdited || differs, isSelected);
    }

    Notes withoutDeadLetter() {
        return new Notes(
                expiresAt,
                cause,
                reason,
                Optional.empty(),
                copy.equals(deadLetter) ? Optional.empty() : copy,
                isEdited,
                isSelected);
    }

    Notes selected(boolean is) {
        return new Notes(expiresAt, cause, reason, deadLetter, copy, isEdited, is);
    }

    /** Retention may have taken its own record by now, and whoever brings it back wants it though its time to live is over. */
    Notes revived() {
        return new Notes(Expiry.NEVER, Optional.empty(), "", deadLetter, copy.or(() -> deadLetter), isEdited, false);
    }

    boolean isEmpty() {
        return Objects.equals(this, NONE);
    }

    int heapBytes() {
        return isEmpty() ? 0 : 160 + 2 * reason.length();
    }

    void pack(Packer out) {
        out.add(expiresAt)
                .addOptional(cause, out::add)
                .add(reason)
                .addOptional(deadLetter, out::add)
                .addOptional(copy, out::add)
                .add(isEdited)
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
                in.nextFlag());
    }
}
