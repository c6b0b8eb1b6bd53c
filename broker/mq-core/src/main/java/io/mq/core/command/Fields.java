package io.mq.core.command;

import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Encodes the field types that commands share. Strings and byte arrays have a 4-byte length prefix, and lists have a
 * 4-byte count. A partition is a topic id and a partition number of 4 bytes each. A time is 8 bytes of milliseconds
 * since the Unix epoch.
 */
final class Fields {

    static final int PARTITION_BYTES = 8;
    static final int TIME_BYTES = 8;

    private Fields() {}

    static int sizeOf(String text) {
        return 4 + text.getBytes(StandardCharsets.UTF_8).length;
    }

    static void put(ByteBuffer target, String text) {
        put(target, text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(ByteBuffer source) {
        return new String(bytes(source), StandardCharsets.UTF_8);
    }

    static void put(ByteBuffer target, byte[] bytes) {
        target.putInt(bytes.length).put(bytes);
    }

    static byte[] bytes(ByteBuffer source) {
        byte[] bytes = new byte[source.getInt()];
        source.get(bytes);
        return bytes;
    }

    static void put(ByteBuffer target, PartitionId partition) {
        target.putInt(partition.topicId()).putInt(partition.partition());
    }

    static PartitionId partition(ByteBuffer source) {
        return new PartitionId(source.getInt(), source.getInt());
    }

    static void put(ByteBuffer target, Instant time) {
        target.putLong(time.toEpochMilli());
    }

    static Instant time(ByteBuffer source) {
        return Instant.ofEpochMilli(source.getLong());
    }

    static <T> void put(ByteBuffer target, Collection<T> elements, BiConsumer<ByteBuffer, T> writer) {
        target.putInt(elements.size());
        elements.forEach(element -> writer.accept(target, element));
    }

    static <T> List<T> list(ByteBuffer source, Function<ByteBuffer, T> reader) {
        List<T> elements = new ArrayList<>();
        for (int rest = source.getInt(); rest > 0; rest--) {
            elements.add(reader.apply(source));
        }
        return elements;
    }
}
