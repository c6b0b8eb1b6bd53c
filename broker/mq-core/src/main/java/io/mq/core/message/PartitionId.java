package io.mq.core.message;

/**
 * Identifies a partition of a topic, or one of its side logs. A side log is an internal log that belongs to a
 * partition and holds, for example, its scheduled messages.
 *
 * @param topicId the topic's id in the catalog. Ids are never reused, so a topic that is deleted and recreated with the
 *     same name has a different id.
 * @param partition the zero-based partition number; negative for a {@linkplain SideLogKind side log}
 */
public record PartitionId(int topicId, int partition) implements Comparable<PartitionId> {
    /** A prime that is larger than any partition count. */
    private static final int HASH_FACTOR = 1_000_003;

    @SuppressWarnings("EnumOrdinal") // The ordinal is part of the stored id of a side log.
    public PartitionId side(SideLogKind sideLogKind) {
        return new PartitionId(topicId, ~(partition * SideLogKind.MAX + sideLogKind.ordinal()));
    }

    public boolean isSide() {
        return partition < 0;
    }

    /** Returns the partition that owns this side log, or this id if it is not a side log. */
    public PartitionId main() {
        return isSide() ? new PartitionId(topicId, ~partition / SideLogKind.MAX) : this;
    }

    /** Returns the display name, such as {@code 3} for a partition or {@code 3.1} for one of its side logs. */
    public String name() {
        return isSide() ? main().partition + "." + ~partition % SideLogKind.MAX : Integer.toString(partition);
    }

    /**
     * Returns a hash of a group name and this partition. The default hash of a Java record collides too easily, for
     * example for partition 31 of "g1" and partition 0 of "g2".
     */
    public int hashWith(String group) {
        return (group.hashCode() * HASH_FACTOR + topicId) * HASH_FACTOR + partition;
    }

    @Override
    public int compareTo(PartitionId other) {
        int byTopic = Integer.compare(topicId, other.topicId);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }
}
