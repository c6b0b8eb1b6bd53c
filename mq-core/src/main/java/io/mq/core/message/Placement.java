package io.mq.core.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Which shards hold the partitions of a topic.
 *
 * <p>Stored as the number of partitions 4, and for each the number of its parts 4, then each part's first offset 8 and shard 4.
 *
 * @param partitions the parts of each partition, oldest first; new messages go to the last
 */
public record Placement(List<List<Part>> partitions) {

    public static final Placement NONE = new Placement(List.of());

    /** A shard holds a partition from this offset up to that of the next part. */
    public record Part(long fromOffset, int shard) {}

    public Placement {
        partitions = partitions.stream().map(List::copyOf).toList();
    }

    /** The shard that takes a partition's new messages. */
    public int shardOf(int partition) {
        List<Part> parts = partitions.get(partition);
        return parts.get(parts.size() - 1).shard();
    }

    /**
     * The placement of so many partitions. Those that are placed stay; new ones are dealt out to the shards in turn, from one
     * that the topic's id gives, so that topics of one partition are spread too. Topics that were stored without a placement
     * lie where this puts them: the rule must not change for those.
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
