package io.mq.core.command;

import java.nio.ByteBuffer;

/**
 * Encodes and decodes commands for the journal. The format is a one-byte {@link CommandType} number, followed by the
 * command's fields in little-endian order.
 */
public final class CommandCodec {

    private CommandCodec() {}

    public static int sizeOf(Command<?> command) {
        return 1 + command.sizeInBytes();
    }

    /** Encodes a command. The target must be little-endian and have at least {@link #sizeOf} bytes remaining. */
    public static void encode(Command<?> command, ByteBuffer target) {
        command.writeTo(target.put(command.type().number()));
    }

    /**
     * Decodes the command that fills {@code source}. The caller must already have verified the checksum. Append
     * commands refer to the bytes of {@code source} instead of copying them.
     *
     * @throws IllegalArgumentException if the type is unknown, which means that a newer version of mq wrote it
     */
    public static Command<?> decode(ByteBuffer source) {
        return CommandType.of(source.get()).read(source);
    }
}
