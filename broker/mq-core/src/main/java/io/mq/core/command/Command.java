package io.mq.core.command;

import java.nio.ByteBuffer;

/**
 * A change to the durable state. The state changes only through commands, in journal order. The same commands always
 * produce the same state and the same stored bytes.
 *
 * <p>A command carries everything that was decided at submission, such as timestamps, defaults and topic ids. Applying
 * a command therefore reads neither the clock nor the configuration.
 *
 * @param <R> the type of the command's result
 */
public interface Command<R> {

    /** Returns the type that identifies this command's binary layout in the journal. */
    CommandType type();

    /** Returns the number of bytes that {@link #writeTo} writes. */
    int sizeInBytes();

    /** Writes the command's fields in the layout of its {@link #type}. */
    void writeTo(ByteBuffer target);
}
