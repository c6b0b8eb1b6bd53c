package io.mq.grpc.consume;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.proto.ConsumeCommit;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * Tracks the partitions assigned to a consumer, including revoked partitions that it has not released yet.
 *
 * <p>Not thread-safe.
 */
final class OwnedPartitions {

    record OwnedKey(String topic, int partition) {

        static OwnedKey of(Topic topic, PartitionId partition) {
            return new OwnedKey(topic.name(), partition.partition());
        }
    }

    private final Map<OwnedKey, Owned> owned = new HashMap<>();

    private static final class Owned {
        private final long generation;

        /** The offset after the last message sent to the consumer. */
        private long sent;

        /** Runs when the consumer releases the partition. Null until the partition is revoked. */
        private Runnable onReleased;

        /** The timer that releases the revoked partition if the consumer does not do so in time. */
        private Future<?> deadline;

        Owned(long generation, long sent) {
            this.generation = generation;
            this.sent = sent;
        }
    }

    void assigned(OwnedKey key, long generation, long offset) {
        owned.put(key, new Owned(generation, offset));
    }

    void sent(OwnedKey key, long nextOffset) {
        owned.get(key).sent = nextOffset;
    }

    /** @param deadline the timer that forces the release; cancelled if the consumer releases the partition or leaves */
    void revoked(OwnedKey key, Runnable onReleased, Future<?> deadline) {
        Owned partition = owned.get(key);
        partition.onReleased = onReleased;
        partition.deadline = deadline;
    }

    /**
     * Removes a revoked partition, because the consumer released it or the release timed out.
     *
     * @return the callback that completes the release, or a no-op if the partition was not revoked or is already
     *     released
     */
    Runnable release(OwnedKey key, long generation) {
        Owned partition = owned.get(key);
        if (partition == null || partition.generation != generation || partition.onReleased == null) {
            return () -> {};
        }
        owned.remove(key);
        partition.deadline.cancel(false);
        return partition.onReleased;
    }

    /** Cancels all release timers. Called when the consumer has left. */
    void end() {
        owned.values().stream()
                .filter(partition -> partition.deadline != null)
                .forEach(partition -> partition.deadline.cancel(false));
    }

    /** Removes a partition without waiting for the consumer to release it. */
    void forget(OwnedKey key) {
        owned.remove(key);
    }

    boolean has(OwnedKey key, long generation) {
        Owned partition = owned.get(key);
        return partition != null && partition.generation == generation;
    }

    /**
     * @throws BrokerException if the consumer does not own the partition in the commit's generation, or commits an
     *     offset beyond the messages sent to it on this or its previous stream
     */
    void requireSent(ConsumeCommit commit) {
        Owned partition = owned.get(new OwnedKey(commit.getTopic(), commit.getPartition()));
        if (partition == null || partition.generation != commit.getGeneration()) {
            throw BrokerException.of(
                    Reason.COMMIT_FENCED,
                    "partition %d of topic '%s' is not assigned to this consumer in generation %d; commit only currently assigned partitions"
                            .formatted(commit.getPartition(), commit.getTopic(), commit.getGeneration()));
        }
        if (commit.getOffset() > partition.sent && !commit.getReceivedEarlier()) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "commit.offset: expected at most %d, the end of the messages sent to this consumer, found %d"
                            .formatted(partition.sent, commit.getOffset()),
                    Map.of("field", "commit.offset"));
        }
    }
}
