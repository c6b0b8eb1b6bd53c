package io.mq.core.message.topic;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Maps the partitions of a topic to shards. Each partition is a list of parts, and a part is a range of offsets that
 * one shard holds.
 *
 * <p>Serialized as the partition count (4 bytes), followed for each partition by its number of parts (4 bytes) and each
 * part's first offset (8 bytes) and shard (4 bytes).
 *
 * @param partitions the parts of each partition, oldest first; new messages go to the last part
 */
public record Placement(List<List<Part>> partitions) {

    public static final Placement NONE = new Placement(List.of());

    /** The offset range of a partition that one shard holds. It extends from {@code fromOffset} to the next part. */
    public record Part(long fromOffset, int shard) {}

    public Placement {
        partitions = partitions.stream().map(List::copyOf).toList();
    }

    /** Returns the shard that receives a partition's new messages. */
    public int shardOf(int partition) {
        List<Part> parts = partitions.get(partition);
        return parts.getLast().shard();
    }

    /**
     * Returns a placement for {@code count} partitions, in which existing partitions keep their shards. A new partition
     * goes to shard {@code (topicId + partition) % shards}. Adding the topic id spreads single-partition topics over
     * all shards.
     *
     * <p>Never change this formula. Older topics were stored without a placement, and rely on it to find their
     * partitions.
     */
    Placement resized(int count, int topicId, int shards) {
        if (count == partitions.size()) {
            return this;
        }
        return new Placement(IntStream.range(0, count)
                .mapToObj(partition -> partition < partitions.size()
                        ? partitions.get(partition)
                        : List.of(new Part(0, (int) (((long) topicId + partition) % shards))))
                .toList());
    }

    public byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(
                4 + partitions.stream().mapToInt(parts -> 4 + 12 * parts.size()).sum());
        bytes.putInt(partitions.size());
        for (List<Part> parts : partitions) {
            bytes.putInt(parts.size());
            parts.forEach(part -> bytes.putLong(part.fromOffset()).putInt(part.shard()));
        }
        return bytes.array();
    }

    public static Placement fromBytes(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        List<List<Part>> partitions = new ArrayList<>();
        for (int partitionsLeft = source.getInt(); partitionsLeft > 0; partitionsLeft--) {
            List<Part> parts = new ArrayList<>();
            for (int partsLeft = source.getInt(); partsLeft > 0; partsLeft--) {
                parts.add(new Part(source.getLong(), source.getInt()));
            }
            partitions.add(parts);
        }
        return new Placement(partitions);
    }
}
