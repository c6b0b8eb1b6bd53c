package io.mq.core.message;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes fields in few bytes, for {@link Unpacker}. A number has seven bits in each byte, the lowest first, and its sign in its
 * lowest bit, as protobuf's sint64. Texts, bytes and lists have their length before them; a constant is its position in its enum.
 */
public final class Packer {
    /** Null where bytes are only counted. */
    private final ByteBuffer target;

    private int size;

    public Packer(ByteBuffer target) {
        this.target = target;
    }

    public static int sizeOf(Consumer<Packer> fields) {
        Packer counting = new Packer(null);
        fields.accept(counting);
        return counting.size;
    }

    public static ByteBuffer pack(Consumer<Packer> fields) {
        ByteBuffer bytes = ByteBuffer.allocate(sizeOf(fields));
        fields.accept(new Packer(bytes));
        return bytes.flip();
    }

    /** A text as it is unpacked, which has no half of a surrogate pair. Who proposes a command has to apply what the others do. */
    public static String asStored(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    /** The same, cut to so many characters. */
    public static String asStored(String text, int charsMax) {
        return text.isEmpty() ? text : asStored(text.substring(0, Math.min(text.length(), charsMax)));
    }

    public Packer add(long number) {
        long rest = number << 1 ^ number >> 63;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            put(rest | 0x80);
        }
        put(rest);
        return this;
    }

    private void put(long lowestByte) {
        size++;
        if (target != null) {
            target.put((byte) lowestByte);
        }
    }

    public Packer add(boolean flag) {
        return add(flag ? 1 : 0);
    }

    public Packer add(Enum<?> constant) {
        return add(constant.ordinal());
    }

    public Packer add(Duration span) {
        return add(span.toMillis());
    }

    public Packer add(String text) {
        return text.isEmpty() ? add(0) : add(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    public Packer add(ByteBuffer bytes) {
        add(bytes.remaining());
        size += bytes.remaining();
        if (target != null) {
            target.put(bytes.duplicate());
        }
        return this;
    }

    public Packer add(PartitionId partition) {
        return add(partition.topicId()).add(partition.partition());
    }

    public Packer add(QueueId queue) {
        return add(queue.group()).add(queue.partition());
    }

    public Packer add(Place place) {
        return add(place.log()).add(place.offset());
    }

    public <T> Packer addAll(Collection<T> elements, Consumer<T> writer) {
        add(elements.size());
        elements.forEach(writer);
        return this;
    }

    public <T> Packer addOptional(Optional<T> element, Consumer<T> writer) {
        add(element.isPresent());
        element.ifPresent(writer);
        return this;
    }
}
