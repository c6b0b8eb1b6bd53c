package io.mq.core.backlog;

import io.mq.core.command.queue.CopyMessagesCommand;
import io.mq.core.command.queue.CopyMessagesCommand.Purpose;
import io.mq.core.command.queue.CopyMessagesCommand.Source;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Records where the copies of a backlog's messages are: dead letters, edits, and the records kept beyond retention. Only
 * the state machine's thread may apply.
 */
public final class BacklogCopies {
    private final Object lock;
    private final PartitionId partition;
    private final Slots slots;

    BacklogCopies(Object lock, PartitionId partition, Slots slots) {
        this.lock = lock;
        this.partition = partition;
        this.slots = slots;
    }

    public boolean accepts(CopyMessagesCommand command) {
        synchronized (lock) {
            Predicate<Source> fits = source -> fits(source, command.purpose());
            return command.purpose() == Purpose.KEEP
                    ? command.sources().stream().anyMatch(fits)
                    : command.sources().stream().allMatch(fits);
        }
    }

    private boolean fits(Source source, Purpose purpose) {
        Slot slot = slots.find(source.offset());
        if (slot == null || slot.isRange()) {
            return false;
        }
        boolean isContent = slot.content(partition).equals(source.content());
        return switch (purpose) {
            case DEAD_LETTER -> isContent && slot.status == Status.DEAD_LETTER_PENDING;
            case EDIT -> isContent && slot.status.isEditable();
            case KEEP -> isContent || isOriginal(slot, source);
        };
    }

    private static boolean isOriginal(Slot slot, Source source) {
        return slot.attributes().original().equals(Optional.of(source.content()));
    }

    /**
     * Called after a copy command has appended its records to the target log. Updates each copied message with the
     * location of its copy.
     *
     * @param baseOffset the offset at which the command's batch was appended
     */
    public void copied(CopyMessagesCommand command, long baseOffset) {
        synchronized (lock) {
            long offset = baseOffset;
            for (Source source : command.sources()) {
                Place copy = new Place(command.target(), offset++);
                if (!fits(source, command.purpose())) {
                    continue;
                }
                Slot slot = slots.find(source.offset());
                if (isOriginal(slot, source)) {
                    slots.setAttributes(slot, slot.attributes().originalAt(copy));
                    continue;
                }
                slot.bytes = source.bytes();
                switch (command.purpose()) {
                    case DEAD_LETTER -> {
                        slots.change(slot, Status.DEAD_LETTERED, slot.time);
                        slots.setAttributes(slot, slot.attributes().deadLettered(copy));
                    }
                    case EDIT -> slots.setAttributes(slot, slot.attributes().edited(source.content(), copy));
                    case KEEP -> slots.setAttributes(slot, slot.attributes().contentAt(copy));
                }
            }
        }
    }
}
