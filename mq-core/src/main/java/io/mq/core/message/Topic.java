package io.mq.core.message;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A topic as the catalog knows it. Immutable; an alteration makes a new one with the same id.
 *
 * @param id never used again after a delete
 * @param segmentBytes the size at which a partition's log starts a new segment; fixed at creation, since replicas that
 *     disagreed on it would store different files
 * @param shards to how many shards its new partitions are dealt out; fixed at creation
 * @param placement where its partitions are, those that it lacks dealt out; none with one shard, where all are in the first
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

    /** A topic whose partitions have yet to be placed. */
    public Topic(
            int id, String name, int partitions, TopicConfig config, int segmentBytes, Instant createdAt, int shards) {
        this(id, name, partitions, config, segmentBytes, createdAt, shards, Placement.NONE);
    }

    /** A topic that has all its partitions in one shard. */
    public Topic(int id, String name, int partitions, TopicConfig config, int segmentBytes, Instant createdAt) {
        this(id, name, partitions, config, segmentBytes, createdAt, 1);
    }

    public PartitionId partition(int partition) {
        return new PartitionId(id, partition);
    }

    /** The shard that holds a partition. */
    public int shardOf(int partition) {
        return shards == 1 ? 0 : placement.shardOf(partition);
    }

    /** This topic with more partitions or another configuration. */
    public Topic with(int newPartitions, TopicConfig newConfig) {
        return new Topic(id, name, newPartitions, newConfig, segmentBytes, createdAt, shards, placement);
    }

    public Topic with(Placement newPlacement) {
        return new Topic(id, name, partitions, config, segmentBytes, createdAt, shards, newPlacement);
    }

    /** The partitions and all side logs that they may have. */
    public Stream<PartitionId> logs() {
        return IntStream.range(0, partitions)
                .mapToObj(this::partition)
                .flatMap(partition -> Stream.concat(
                        Stream.of(partition), Arrays.stream(Lane.values()).map(partition::side)));
    }

    /**
     * The partition of this topic that takes the dead letters of another's: the one of the same number, or else any in the same shard.
     * Empty until this topic is {@link #mirroring} the other.
     */
    public Optional<PartitionId> counterpart(Topic origin, int partition) {
        return partition >= partitions
                ? Optional.empty()
                : IntStream.concat(IntStream.of(partition), IntStream.range(0, partitions))
                        .filter(own -> shardOf(own) == origin.shardOf(partition))
                        .mapToObj(this::partition)
                        .findFirst();
    }

    /** This topic with the partitions that it lacks to have a {@link #counterpart} for each of another's. */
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
