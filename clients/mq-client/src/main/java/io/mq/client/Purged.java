package io.mq.client;

import io.mq.proto.PurgeResponse;
import io.mq.proto.PurgedGroup;
import io.mq.proto.PurgedPartition;
import java.util.List;

/**
 * The result of a purge or a trim. After a dry run, it shows what the call would do.
 *
 * @param messages the number of messages removed from the topic, or from the purged group
 * @param bytes the size of the segments that are freed, on disk or in the object store
 * @param partitions the result in each partition
 * @param groups the groups that lose messages, with the largest loss first
 * @param hiddenGroups the number of further groups that lose messages, but that the caller may not see
 * @param scheduled the number of scheduled messages in these partitions, which are kept
 * @param plan the argument for {@link PurgeOptions#planned}
 */
public record Purged(
        long messages,
        long bytes,
        List<Partition> partitions,
        List<Group> groups,
        int hiddenGroups,
        long scheduled,
        String plan) {

    /**
     * The result in one partition.
     *
     * @param partition the topic and the partition number
     * @param beforeOffset the first offset that is kept
     * @param messages the number of messages removed
     * @param remaining the number of messages from {@code beforeOffset} on
     */
    public record Partition(TopicPartition partition, long beforeOffset, long messages, long remaining) {

        static Partition of(PurgedPartition proto) {
            return new Partition(
                    new TopicPartition(proto.getTopic(), proto.getPartition()),
                    proto.getBeforeOffset(),
                    proto.getMessages(),
                    proto.getRemaining());
        }
    }

    /**
     * The messages that one group loses.
     *
     * @param name the group's name
     * @param unread the removed messages that the group has not committed or settled; an upper bound if it has a filter
     * @param leased of {@code unread}, those that a worker or a prepared transaction holds
     * @param delayed of {@code unread}, those that wait for a retry
     * @param parked of {@code unread}, those that are parked
     * @param dead the dead messages that can no longer be redriven
     */
    public record Group(String name, long unread, long leased, long delayed, long parked, long dead) {

        static Group of(PurgedGroup proto) {
            return new Group(
                    proto.getConsumerGroup(),
                    proto.getUnread(),
                    proto.getLeased(),
                    proto.getDelayed(),
                    proto.getParked(),
                    proto.getDead());
        }
    }

    static Purged of(PurgeResponse proto) {
        return new Purged(
                proto.getMessages(),
                proto.getBytes(),
                proto.getPartitionsList().stream().map(Partition::of).toList(),
                proto.getGroupsList().stream().map(Group::of).toList(),
                proto.getHiddenGroups(),
                proto.getScheduled(),
                proto.getPlan());
    }
}
