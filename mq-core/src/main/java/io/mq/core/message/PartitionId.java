package io.mq.core.message;

/**
 * A partition of one incarnation of a topic.
 *
 * @param topicId the catalog's number for the topic; never used again after a delete, so that a topic recreated under
 *     the same name is another one
 * @param partition 0 to the topic's partitions - 1; negative for a {@linkplain Lane side log} of one of those
 */
public record PartitionId(int topicId, int partition) implements Comparable<PartitionId> {
    /** A prime above any number of partitions. */
    private static final int HASH_FACTOR = 1_000_003;

    public PartitionId side(Lane lane) {
        return new PartitionId(topicId, ~(partition * Lane.MAX + lane.ordinal()));
    }

    public boolean isSide() {
        return partition < 0;
    }

    /** The partition that a side log belongs to; of a partition, itself. */
    public PartitionId main() {
        return isSide() ? new PartitionId(topicId, ~partition / Lane.MAX) : this;
    }

    /** {@code 3} for a partition, {@code 3.1} for a side log of it. */
    public String name() {
        return isSide() ? main().partition + "." + ~partition % Lane.MAX : Integer.toString(partition);
    }

    /** A hash of a group and this partition. A record's own is the same for partition 31 of "g1" and partition 0 of "g2". */
    public int hashWith(String group) {
        return (group.hashCode() * HASH_FACTOR + topicId) * HASH_FACTOR + partition;
    }

    @Override
    public int compareTo(PartitionId other) {
        int byTopic = Integer.compare(topicId, other.topicId);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }
}
