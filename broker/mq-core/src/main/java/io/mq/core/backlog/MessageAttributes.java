package io.mq.core.backlog;

import io.mq.core.message.Expiry;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Unpacker;
import java.util.Objects;
import java.util.Optional;

/**
 * The optional attributes of a queued message. Most messages have none.
 *
 * @param reason the last failure reason that a consumer gave
 * @param copy the location of content that must survive retention, for example after an edit or a redrive
 * @param original the location of the content before the first edit; empty if the message was not edited, or if that
 *     content was trimmed, or deleted with the dead-letter topic
 * @param isSelected whether the message is waiting to be redriven
 */
public record MessageAttributes(
        long expiresAt,
        Optional<Cause> cause,
        String reason,
        Optional<Place> deadLetter,
        Optional<Place> copy,
        boolean isEdited,
        Optional<Place> original,
        boolean isSelected) {
    /** The heap size, including a few record locations but excluding the text of the reason. */
    static final int HEAP_BYTES = 200;

    static final MessageAttributes NONE = expiring(Expiry.NEVER);

    static MessageAttributes expiring(long at) {
        return new MessageAttributes(
                at, Optional.empty(), "", Optional.empty(), Optional.empty(), false, Optional.empty(), false);
    }

    MessageAttributes failed(Optional<Cause> newCause, String newReason) {
        return new MessageAttributes(expiresAt, newCause, newReason, deadLetter, copy, isEdited, original, isSelected);
    }

    /**
     * Returns the attributes that the message has once its dead letter is written. The failure reason and the reference
     * to a copy are dropped, because the dead letter now stores the reason and the content. Only an edited message
     * keeps its copy.
     */
    MessageAttributes deadLettered(Place place) {
        Optional<Place> edit = copy.filter(any -> isEdited);
        return new MessageAttributes(expiresAt, cause, "", Optional.of(place), edit, isEdited, original, isSelected);
    }

    MessageAttributes edited(Place before, Place after) {
        Optional<Place> first = isEdited ? original : Optional.of(before);
        return new MessageAttributes(expiresAt, cause, reason, deadLetter, Optional.of(after), true, first, isSelected);
    }

    MessageAttributes contentAt(Place place) {
        return new MessageAttributes(
                expiresAt, cause, reason, deadLetter, Optional.of(place), isEdited, original, isSelected);
    }

    MessageAttributes originalAt(Place place) {
        return new MessageAttributes(
                expiresAt, cause, reason, deadLetter, copy, isEdited, Optional.of(place), isSelected);
    }

    MessageAttributes withoutOriginal() {
        return new MessageAttributes(
                expiresAt, cause, reason, deadLetter, copy, isEdited, Optional.empty(), isSelected);
    }

    MessageAttributes withoutDeadLetters(PartitionId log) {
        return new MessageAttributes(
                expiresAt,
                cause,
                reason,
                Optional.empty(),
                copy.equals(deadLetter) ? Optional.empty() : copy,
                isEdited,
                original.filter(place -> !place.log().equals(log)),
                isSelected);
    }

    MessageAttributes selected(boolean is) {
        return new MessageAttributes(expiresAt, cause, reason, deadLetter, copy, isEdited, original, is);
    }

    /**
     * Returns the attributes that the message has after a redrive. Unless the message already has a copy, its dead
     * letter becomes the copy to deliver, because retention may have deleted the original record. The expiry time is
     * cleared, because the operator wants the message delivered regardless of its TTL.
     */
    MessageAttributes redriven() {
        return new MessageAttributes(
                Expiry.NEVER, Optional.empty(), "", deadLetter, copy.or(() -> deadLetter), isEdited, original, false);
    }

    boolean isDamaged() {
        return cause.isEmpty() && reason.equals(Item.DAMAGED_REASON);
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

    static MessageAttributes unpack(Unpacker in) {
        return new MessageAttributes(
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
