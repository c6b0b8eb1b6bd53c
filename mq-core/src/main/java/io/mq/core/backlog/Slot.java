package io.mq.core.backlog;

import io.mq.core.command.LeaseCommand.Lease;
import io.mq.core.message.Expiry;
import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.RetryPolicy;
import io.mq.core.message.Unpacker;
import java.util.Objects;
import java.util.Optional;

/** A message that its queue is not done with. Status, time, hold and notes are changed through {@link Slots}, which counts them. */
final class Slot {
    static final long NO_KEY = 0;

    /** With its place in a page. */
    static final int HEAP_BYTES = 76;

    /** @param company how many messages its member held once it had got these */
    record Hold(Lease lease, int company) {
        int heapBytes() {
            return 104 + lease.consumerId().length();
        }
    }

    final long offset;
    final long key;
    final long appendedAt;
    int bytes;

    /** Those that have failed. */
    int attempts;

    Status status = Status.BLOCKED;

    /** Until when it is leased or delayed; since when it is parked or dead. */
    long time;

    /** Under which it is leased, or was until the lease expired; null otherwise. */
    Hold hold;

    /** Null for none. */
    CompactNotes compactNotes;

    /** Null for the last of its key. */
    Slot nextOfKey;

    Slot(long offset, long key, long appendedAt, int bytes) {
        this.offset = offset;
        this.key = key;
        this.appendedAt = appendedAt;
        this.bytes = bytes;
    }

    Notes notes() {
        return compactNotes == null ? Notes.NONE : compactNotes.expand();
    }

    long expiresAt() {
        return compactNotes == null ? Expiry.NEVER : compactNotes.expiresAt();
    }

    boolean isSelected() {
        return compactNotes != null && compactNotes.common.isSelected();
    }

    /** When time alone changes it. */
    long dueAt() {
        return switch (status) {
            case LEASED -> time;
            case DELAYED -> Math.min(time, expiresAt());
            case READY, BLOCKED -> expiresAt();
            case PARKED, UNBURIED, BURIED -> Expiry.NEVER;
        };
    }

    /** Where its record is. */
    Place content(PartitionId partition) {
        Notes notes = notes();
        return notes.copy()
                .or(() -> notes.deadLetter().filter(letter -> status == Status.BURIED))
                .orElseGet(() -> new Place(partition, offset));
    }

    boolean isAtLastRetry(RetryPolicy retries) {
        return attempts > 0 && attempts + 1 >= retries.maxAttempts();
    }

    /** Any message of an expired lease may have ended its consumer, so each goes into half as much company, and at last into none. */
    int heldMax(RetryPolicy retries) {
        if (hold == null) {
            return Integer.MAX_VALUE;
        }
        return isAtLastRetry(retries) ? 1 : Math.max(1, hold.company / 2);
    }

    /** Writes what differs from the slot before it in its page. */
    void pack(Packer out, Slot before) {
        out.add(offset - before.offset)
                .add(key)
                .add(appendedAt - before.appendedAt)
                .add(bytes)
                .add(attempts)
                .add(status)
                .add(time - before.time);
        boolean hasSameHold = Objects.equals(hold, before.hold);
        out.add(hasSameHold);
        if (!hasSameHold) {
            out.addOptional(Optional.ofNullable(hold), own -> {
                own.lease.pack(out);
                out.add(own.company);
            });
        }
        out.addOptional(Optional.ofNullable(compactNotes), own -> own.expand().pack(out));
    }

    /** Reads a slot and adds it to its queue's. */
    static Slot unpack(Unpacker in, Slot before, Slots slots) {
        Slot slot =
                new Slot(before.offset + in.nextLong(), in.nextLong(), before.appendedAt + in.nextLong(), in.nextInt());
        slot.attempts = in.nextInt();
        slot.status = in.nextOf(Status.values());
        slot.time = before.time + in.nextLong();
        Hold hold = in.nextFlag()
                ? before.hold
                : in.nextOptional(() -> new Hold(Lease.unpack(in), in.nextInt()))
                        .orElse(null);
        slots.add(slot, in.nextOptional(() -> Notes.unpack(in)).orElse(Notes.NONE));
        slots.hold(slot, hold);
        return slot;
    }
}
