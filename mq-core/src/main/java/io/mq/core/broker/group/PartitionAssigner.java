package io.mq.core.broker.group;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.AssignPartitionCommand;
import io.mq.core.command.FeatureLevels;
import io.mq.core.delivery.GroupAssigner;
import io.mq.core.error.Attempts;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import java.util.concurrent.CompletableFuture;

/**
 * Records each assignment of a partition to a group member in the journal of the partition's shard. Each assignment
 * gets a new generation number. If two nodes both act as the group coordinator, the later assignment fences the earlier
 * one.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class PartitionAssigner implements GroupAssigner {

    private final Shards shards;
    private final ConsumerAdmission admission;

    public PartitionAssigner(Shards shards, ConsumerAdmission admission) {
        this.shards = shards;
        this.admission = admission;
    }

    @Override
    public CompletableFuture<Long> assign(String group, Topic topic, int partition, long after) {
        Shard shard = shards.of(topic, partition);
        if (!shard.hasLevel(FeatureLevels.GENERATIONS)) {
            return CompletableFuture.completedFuture(after + 1);
        }
        PartitionId id = topic.partition(partition);
        return Attempts.of(
                        () -> submitAsCoordinator(shard, new AssignPartitionCommand(group, id, after)),
                        failure -> isFor(Reason.OUTCOME_UNKNOWN, failure))
                .exceptionallyCompose(failure -> isFor(Reason.DISK_FULL, Failures.cause(failure))
                        // Keep consumers running on a full disk. The new generation is not journaled, so the shard
                        // cannot fence the partition's previous owner; only the coordinator does.
                        ? CompletableFuture.completedFuture(
                                Math.max(after, shard.state().offsets().generation(group, id)) + 1)
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isFor(Reason reason, Throwable failure) {
        return failure instanceof BrokerException refusal && refusal.reason() == reason;
    }

    /**
     * Submits an assignment only if this node is still the group coordinator. After a coordinator change, members leave
     * this node one at a time, but keep their partitions at the new coordinator. This node must not give those
     * partitions to the remaining members.
     */
    private CompletableFuture<Long> submitAsCoordinator(Shard shard, AssignPartitionCommand command) {
        return admission
                .refusalAsCoordinator(command.group())
                .map(CompletableFuture::<Long>failedFuture)
                .orElseGet(() -> shard.journal().submit(command));
    }
}
