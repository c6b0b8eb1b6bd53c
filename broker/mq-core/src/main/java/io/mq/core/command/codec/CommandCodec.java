package io.mq.core.command.codec;

import io.mq.core.command.Command;
import io.mq.core.command.CommandFields;
import io.mq.core.command.CommandType;
import io.mq.core.command.legacy.LegacyCommands;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Encodes and decodes commands for the journal. A command has the short form if its {@link CommandType} number is below
 * 128 and none of its {@link io.mq.core.command.Tagged tagged fields} is set. mq 0.6.0 reads only that form.
 *
 * <pre>
 * form   content
 * short  type number (1 byte), fixed fields
 * long   0 (1 byte), type number (varint), size of the fixed fields (varint), fixed fields, tagged fields
 * </pre>
 *
 * <p>The long form has the size because some fixed layouts, such as that of an append, extend to the end of their bytes.
 * Numbers of a fixed width are little-endian.
 */
public final class CommandCodec {

    private static final byte LONG_FORM = 0;

    /** The readers of current and old types, by number. */
    private static final Map<Integer, Function<ByteBuffer, ? extends Command<?>>> READERS =
            new HashMap<>(LegacyCommands.READERS);

    static {
        for (CommandType type : CommandType.values()) {
            if (READERS.put(type.number(), CommandReader.of(type).decoder()) != null) {
                throw new AssertionError("the number of %s is already taken".formatted(type));
            }
        }
    }

    private CommandCodec() {}

    /** Returns the class of the commands that have the given type. */
    public static Class<? extends Command<?>> classOf(CommandType type) {
        return CommandReader.of(type).command();
    }

    public static int sizeOf(Command<?> command) {
        return isShort(command) ? 1 + command.sizeInBytes() : Packer.sizeOf(out -> packLong(command, out));
    }

    /** Encodes a command. The target must be little-endian and have at least {@link #sizeOf} bytes remaining. */
    public static void encode(Command<?> command, ByteBuffer target) {
        if (isShort(command)) {
            command.pack(new Packer(target.put((byte) command.type().number())));
        } else {
            packLong(command, new Packer(target));
        }
    }

    private static boolean isShort(Command<?> command) {
        return command.type().number() <= Byte.MAX_VALUE && CommandFields.levelOf(command) == 0;
    }

    private static void packLong(Command<?> command, Packer out) {
        command.pack(out.addInt8(LONG_FORM).add(command.type().number()).add(command.sizeInBytes()));
        CommandFields.pack(command, out);
    }

    /**
     * Decodes the command that fills {@code source}. The caller must already have verified the checksum. Append
     * commands refer to the bytes of {@code source} instead of copying them.
     *
     * @throws IllegalArgumentException if the type or a tag is unknown, which means that a newer version of mq wrote it
     */
    public static Command<?> decode(ByteBuffer source) {
        byte first = source.get();
        if (first != LONG_FORM) {
            return read(first, source);
        }
        Unpacker in = new Unpacker(source);
        int number = in.nextInt();
        int size = in.nextInt();
        ByteBuffer fixed = source.slice(source.position(), size).order(source.order());
        source.position(source.position() + size);
        return CommandFields.unpack(read(number, fixed), in);
    }

    private static Command<?> read(int number, ByteBuffer fixedFields) {
        var reader = READERS.get(number);
        if (reader == null) {
            throw new IllegalArgumentException("command type %d is unknown to this version of mq".formatted(number));
        }
        return reader.apply(fixedFields);
    }
}
