package io.mq.core.message.topic;

import io.mq.core.message.PartitionId;
import io.mq.core.message.SideLogKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The catalog entry of a topic. Immutable: altering a topic creates a new instance with the same id.
 *
 * @param id never reused, even after the topic is deleted
 * @param segmentBytes the size at which a partition's log starts a new segment; fixed at creation, because replicas
 *     with different values would store different files
 * @param shards the number of shards over which new partitions are distributed; fixed at creation
 * @param placement the shard of each partition. The constructor assigns a shard to any partition that is not listed.
 *     With a single shard the placement is empty, and all partitions are in shard 0.
 */
public record Topic(
        int id,
        String name,
        int partitions,
        TopicConfig config,
        int segmentBytes,
        Instant createdAt,
        int shards,
        Placement placement) {

    public Topic {
        placement = shards == 1 ? Placement.NONE : placement.resized(partitions, id, shards);
    }

    /** Creates a topic with the default placement of partitions. */
    public Topic(
            int id, String name, int partitions, TopicConfig config, int segmentBytes, Instant createdAt, int shards) {
        this(id, name, partitions, config, segmentBytes, createdAt, shards, Placement.NONE);
    }

    /** Creates a topic whose partitions are all in one shard. */
    public Topic(int id, String name, int partitions, TopicConfig config, int segmentBytes, Instant createdAt) {
        this(id, name, partitions, config, segmentBytes, createdAt, 1);
    }

    public PartitionId partition(int partition) {
        return new PartitionId(id, partition);
    }

    public int shardOf(int partition) {
        return shards == 1 ? 0 : placement.shardOf(partition);
    }

    public Topic with(int newPartitions, TopicConfig newConfig) {
        return new Topic(id, name, newPartitions, newConfig, segmentBytes, createdAt, shards, placement);
    }

    /**
     * Returns the topic without its own limit on the message size, to validate a message that is exempt from it. A topic
     * can hold larger messages: the limit may have been lowered, and for Kafka producers it applies to compressed bytes.
     */
    public Topic withoutSizeLimit() {
        return config.messageBytesMax().isEmpty()
                ? this
                : with(partitions, config.withOptional(TopicSetting.MESSAGE_BYTES_MAX, Optional.empty()));
    }

    public Topic with(Placement newPlacement) {
        return new Topic(id, name, partitions, config, segmentBytes, createdAt, shards, newPlacement);
    }

    /** Returns the ids of all partitions and of all their possible side logs. */
    public Stream<PartitionId> logs() {
        return IntStream.range(0, partitions)
                .mapToObj(this::partition)
                .flatMap(partition -> Stream.concat(
                        Stream.of(partition),
                        Arrays.stream(SideLogKind.values()).map(partition::side)));
    }

    /**
     * Returns the partition of this dead-letter topic that receives the dead letters from a partition of
     * {@code origin}. The result is in the same shard as the source partition, and has the same number if possible.
     * Returns empty if {@link #mirroring} has yet to add a suitable partition.
     */
    public Optional<PartitionId> counterpart(Topic origin, int partition) {
        return partition >= partitions
                ? Optional.empty()
                : IntStream.concat(IntStream.of(partition), IntStream.range(0, partitions))
                        .filter(own -> shardOf(own) == origin.shardOf(partition))
                        .mapToObj(this::partition)
                        .findFirst();
    }

    /**
     * Returns a copy of this dead-letter topic with enough partitions to have a {@link #counterpart} for each partition
     * of {@code origin}.
     */
    public Topic mirroring(Topic origin) {
        List<Integer> held = new ArrayList<>();
        for (int i = 0; i < Math.max(partitions, origin.partitions); i++) {
            held.add(i < partitions ? shardOf(i) : origin.shardOf(i));
        }
        for (int i = 0; i < origin.partitions; i++) {
            if (!held.contains(origin.shardOf(i))) {
                held.add(origin.shardOf(i));
            }
        }
        Placement mirrored = new Placement(held.stream()
                .map(shard -> List.of(new Placement.Part(0, shard)))
                .toList());
        return new Topic(
                id, name, held.size(), config, segmentBytes, createdAt, Math.max(shards, origin.shards), mirrored);
    }
}
