package io.mq.core.command;

import io.mq.core.message.Packer;

/**
 * A change to the durable state. The state changes only through commands, in journal order. The same commands always
 * produce the same state and the same stored bytes.
 *
 * <p>A command carries everything that was decided at submission, such as timestamps, defaults and topic ids. Applying
 * a command therefore reads neither the clock nor the configuration. A timestamp of type {@code long} is in
 * milliseconds since the Unix epoch, by the clock of the submitting node.
 *
 * @param <R> the type of the command's result
 */
public interface Command<R> {

    /** Returns the type that identifies this command's binary layout in the journal. */
    CommandType type();

    /** Returns the lowest {@linkplain FeatureLevels feature level} at which this command may be journaled. */
    default int requiredLevel() {
        return type().level();
    }

    /** Declares the command's batches, its heap costs, its master key and its right to the journal's reserve. */
    CommandTraits traits();

    /** Writes the command's fields in the layout of its {@link #type}. */
    void pack(Packer out);

    /** Returns the number of bytes that {@link #pack} writes. */
    default int sizeInBytes() {
        return Packer.sizeOf(this::pack);
    }
}
