package io.mq.client;

import io.mq.client.internal.support.Times;
import io.mq.proto.PartitionDescription;
import io.mq.proto.TopicDescription;
import java.time.Instant;
import java.util.List;

/**
 * The state of a topic at the time of the broker's response.
 *
 * @param name the topic's name
 * @param id the topic's unique id. A topic that is deleted and created again gets a new id.
 * @param settings the topic's own settings
 * @param createdAt the time at which the topic was created
 * @param partitions the offsets and size of each partition
 * @param messages the number of retained messages in all partitions
 * @param bytes the stored size of all partitions
 * @param scheduled the number of scheduled messages that are not due yet
 * @param localBytes the part of {@code bytes} that is on the disk of the node that answered
 * @param tieredBytes the part of {@code bytes} that is in the object store. A segment can be both local and tiered.
 */
public record TopicInfo(
        String name,
        int id,
        TopicSettings settings,
        Instant createdAt,
        List<Partition> partitions,
        long messages,
        long bytes,
        long scheduled,
        long localBytes,
        long tieredBytes) {

    /** Creates a description with no tiered segments. */
    public TopicInfo(
            String name,
            int id,
            TopicSettings settings,
            Instant createdAt,
            List<Partition> partitions,
            long messages,
            long bytes,
            long scheduled) {
        this(name, id, settings, createdAt, partitions, messages, bytes, scheduled, bytes, 0);
    }

    /** Creates a description with no scheduled messages. */
    public TopicInfo(
            String name,
            int id,
            TopicSettings settings,
            Instant createdAt,
            List<Partition> partitions,
            long messages,
            long bytes) {
        this(name, id, settings, createdAt, partitions, messages, bytes, 0);
    }

    /**
     * The offsets and size of one partition.
     *
     * @param partition the partition number
     * @param startOffset the offset of the oldest retained message
     * @param endOffset the offset that the next published message will get
     * @param bytes the stored size of the partition
     */
    public record Partition(int partition, long startOffset, long endOffset, long bytes) {

        private static Partition of(PartitionDescription proto) {
            return new Partition(proto.getPartition(), proto.getStartOffset(), proto.getEndOffset(), proto.getBytes());
        }
    }

    static TopicInfo of(TopicDescription proto) {
        return new TopicInfo(
                proto.getName(),
                proto.getId(),
                TopicSettings.of(proto.getConfig()),
                Times.of(proto.getCreatedAt()),
                proto.getPartitionsList().stream().map(Partition::of).toList(),
                proto.getMessages(),
                proto.getBytes(),
                proto.getScheduled(),
                proto.getLocalBytes(),
                proto.getTieredBytes());
    }
}
