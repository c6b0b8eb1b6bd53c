package io.mq.core.broker;

import io.mq.core.command.AssignPartitionCommand;
import io.mq.core.command.Levels;
import io.mq.core.delivery.GroupAssigner;
import io.mq.core.error.Attempts;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps who reads a partition for a group in the log that has the partition: of two nodes that both take themselves for the
 * group's home, the later one is right there.
 *
 * <p>Safe for use by any thread; nothing here waits.
 */
final class PartitionAssigner implements GroupAssigner {

    private final Shards shards;
    private final GroupHomes homes;

    PartitionAssigner(Shards shards, GroupHomes homes) {
        this.shards = shards;
        this.homes = homes;
    }

    @Override
    public CompletableFuture<Long> assign(String group, Topic topic, int partition, long after) {
        Shard shard = shards.of(topic, partition);
        if (!shard.hasLevel(Levels.GENERATIONS)) {
            return CompletableFuture.completedFuture(after + 1);
        }
        PartitionId id = topic.partition(partition);
        return Attempts.of(
                        () -> submitAsHome(shard, new AssignPartitionCommand(group, id, after)),
                        failure -> isFor(Reason.OUTCOME_UNKNOWN, failure))
                .exceptionallyCompose(failure -> isFor(Reason.DISK_FULL, Failures.cause(failure))
                        // Consuming goes on: a partition that changes hands meanwhile is as safe as its home.
                        ? CompletableFuture.completedFuture(
                                Math.max(after, shard.state().offsets().generation(group, id)) + 1)
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isFor(Reason reason, Throwable failure) {
        return failure instanceof BrokerException refusal && refusal.reason() == reason;
    }

    /** The members of a former home leave it one by one, and keep their partitions: it must not hand them to those who are left. */
    private CompletableFuture<Long> submitAsHome(Shard shard, AssignPartitionCommand command) {
        return homes.refusalOfHome(command.group())
                .map(CompletableFuture::<Long>failedFuture)
                .orElseGet(() -> shard.journal().submit(command));
    }
}
