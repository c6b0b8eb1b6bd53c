package io.mq.core.command.codec;

import io.mq.core.command.Command;
import io.mq.core.command.CommandType;
import io.mq.core.message.Packer;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;

/**
 * Encodes and decodes commands for the journal. The format is a one-byte {@link CommandType} number, followed by the
 * command's fields in little-endian order.
 */
public final class CommandCodec {

    private static final Map<CommandType, CommandReader> READERS = new EnumMap<>(CommandType.class);

    static {
        for (CommandType type : CommandType.values()) {
            READERS.put(type, CommandReader.of(type));
        }
    }

    private CommandCodec() {}

    /** Returns the class of the commands that have the given type. */
    public static Class<? extends Command<?>> classOf(CommandType type) {
        return READERS.get(type).command();
    }

    public static int sizeOf(Command<?> command) {
        return 1 + command.sizeInBytes();
    }

    /** Encodes a command. The target must be little-endian and have at least {@link #sizeOf} bytes remaining. */
    public static void encode(Command<?> command, ByteBuffer target) {
        command.pack(new Packer(target.put(command.type().number())));
    }

    /**
     * Decodes the command that fills {@code source}. The caller must already have verified the checksum. Append
     * commands refer to the bytes of {@code source} instead of copying them.
     *
     * @throws IllegalArgumentException if the type is unknown, which means that a newer version of mq wrote it
     */
    public static Command<?> decode(ByteBuffer source) {
        return READERS.get(CommandType.of(source.get())).decoder().apply(source);
    }
}
