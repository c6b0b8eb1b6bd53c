package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps late commits from undoing a seek. Suppose that an operator seeks a group back to offset 10 while a consumer is
 * processing offset 99. If the consumer then committed 100, the group would skip the replay.
 *
 * <p>A seek therefore sets a fence: the group may commit an old offset only after delivery has reached that offset
 * again. The fence is removed once all messages that existed at the time of the seek have been replayed.
 *
 * <p>Fences are held only in memory, because a restart also ends all subscriptions. Not thread-safe, except for
 * {@link #isRaised}; guarded by {@link ConsumerGroups}.
 */
final class SeekFences {

    private record Key(String group, PartitionId partition) {}

    /**
     * The fence of one group in one partition.
     *
     * @param position the highest known offset that delivery has reached since the seek
     * @param end the log end at the time of the seek
     */
    private record Fence(long position, long end) {}

    private final Map<Key, Fence> fences = new ConcurrentHashMap<>();

    /** Sets the fence after a seek to {@code offset} in a partition whose log end is {@code end}. */
    void raise(String group, PartitionId partition, long offset, long end) {
        Key key = new Key(group, partition);
        if (offset < end) {
            fences.put(key, new Fence(offset, end));
        } else {
            fences.remove(key);
        }
    }

    /** Returns whether the group has a fence in this partition. Thread-safe. */
    boolean isRaised(String group, PartitionId partition) {
        return fences.containsKey(new Key(group, partition));
    }

    /**
     * Checks a commit against the fence, and removes the fence once the replay has reached its end.
     *
     * @param position supplies the next offset to be sent to the partition's current owner
     * @throws BrokerException {@link Reason#COMMIT_FENCED} if the offset has not been delivered again since the seek
     */
    void requireNotFenced(String group, PartitionId partition, long offset, Supplier<OptionalLong> position) {
        Key key = new Key(group, partition);
        Fence fence = fences.get(key);
        if (fence == null) {
            return;
        }
        long reached = Math.max(fence.position, position.get().orElse(fence.position));
        if (reached >= fence.end) {
            fences.remove(key);
            return;
        }
        fences.put(key, new Fence(reached, fence.end));
        if (offset > reached && offset <= fence.end) {
            throw BrokerException.of(
                    Reason.COMMIT_FENCED,
                    "offset %d was delivered before a seek moved consumer group '%s'; continue with the offsets delivered since the seek, up to %d"
                            .formatted(offset, group, reached - 1),
                    Map.of("consumer_group", group, "position", Long.toString(reached)));
        }
    }

    void forgetGroup(String group) {
        fences.keySet().removeIf(key -> key.group.equals(group));
    }

    void forgetTopic(int topicId) {
        fences.keySet().removeIf(key -> key.partition.topicId() == topicId);
    }
}
