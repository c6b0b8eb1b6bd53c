package io.mq.core.command;

import io.mq.core.message.Packer;
import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Encodes the fields of the commands that have fixed-width layouts. New commands use {@link Packer}'s varints instead.
 *
 * <p>Strings and byte arrays have a 4-byte length prefix, and lists have a
 * 4-byte count. A partition is a topic id and a partition number of 4 bytes each. A time is 8 bytes of milliseconds
 * since the Unix epoch.
 */
public final class Fields {

    private Fields() {}

    public static void put(Packer out, String text) {
        put(out, text.getBytes(StandardCharsets.UTF_8));
    }

    public static String text(ByteBuffer source) {
        return new String(bytes(source), StandardCharsets.UTF_8);
    }

    public static void put(Packer out, byte[] bytes) {
        out.addInt32(bytes.length).addRaw(ByteBuffer.wrap(bytes));
    }

    public static byte[] bytes(ByteBuffer source) {
        byte[] bytes = new byte[source.getInt()];
        source.get(bytes);
        return bytes;
    }

    public static void put(Packer out, PartitionId partition) {
        out.addInt32(partition.topicId()).addInt32(partition.partition());
    }

    public static PartitionId partition(ByteBuffer source) {
        return new PartitionId(source.getInt(), source.getInt());
    }

    public static void put(Packer out, Instant time) {
        out.addInt64(time.toEpochMilli());
    }

    public static Instant time(ByteBuffer source) {
        return Instant.ofEpochMilli(source.getLong());
    }

    public static <T> void put(Packer out, Collection<T> elements, Consumer<T> writer) {
        out.addInt32(elements.size());
        elements.forEach(writer);
    }

    public static <T> List<T> list(ByteBuffer source, Function<ByteBuffer, T> reader) {
        List<T> elements = new ArrayList<>();
        for (int rest = source.getInt(); rest > 0; rest--) {
            elements.add(reader.apply(source));
        }
        return elements;
    }
}
