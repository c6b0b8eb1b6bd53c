package io.mq.core.broker.topic;

import io.mq.core.broker.shard.CatalogReconciler;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.topic.PutTopicCommand;
import io.mq.core.error.Attempts;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.Topic;
import io.mq.core.task.BackgroundTask;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Copies topic changes from the catalog shard to the other shards. The node that changes the catalog also submits the
 * change to each shard. If a shard misses a change, the shard's leader applies it later, when it compares the shard
 * with the catalog.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class TopicPropagator {

    private record Difference(Topic topic, Optional<Topic> copy) {}

    private final Shards shards;
    private final BackgroundTask task;
    private final CatalogReconciler<Difference> reconciler;

    public TopicPropagator(Shards shards) {
        this.shards = shards;
        this.task = shards.tasks().add("a change of a topic does not reach all shards");
        this.reconciler = new CatalogReconciler<>(shards, task, this::differences, this::repair);
    }

    /** Copies a created or altered topic to the other shards. The future completes when all of them have applied it. */
    CompletableFuture<Void> put(Topic topic) {
        return topic.shards() == 1
                ? CompletableFuture.completedFuture(null)
                : all(shards.others().stream()
                        .map(shard -> putAcrossLeaderChange(shard, topic))
                        .toList());
    }

    /** The catalog has the change already, so a Kafka client that retried a creation would be told that the topic exists. */
    private CompletableFuture<Topic> putAcrossLeaderChange(Shard shard, Topic topic) {
        return Attempts.of(
                // A late attempt must not undo a later change.
                () -> shards.catalog()
                        .state()
                        .catalog()
                        .find(topic.id())
                        .map(latest -> put(shard, latest))
                        .orElseGet(() -> CompletableFuture.completedFuture(topic)),
                failure -> Failures.hasReason(failure, Reason.NOT_LEADER)
                        || Failures.hasReason(failure, Reason.OUTCOME_UNKNOWN),
                last -> last);
    }

    private static CompletableFuture<Topic> put(Shard shard, Topic topic) {
        return shard.journal().submit(new PutTopicCommand(topic));
    }

    /**
     * Removes a deleted topic from the other shards. The future completes when all of them have applied the deletion.
     */
    CompletableFuture<Void> delete(Topic topic) {
        return topic.shards() == 1
                ? CompletableFuture.completedFuture(null)
                : all(shards.others().stream()
                        .map(shard -> delete(shard, topic))
                        .toList());
    }

    private static CompletableFuture<Topic> delete(Shard shard, Topic topic) {
        return shard.journal()
                .submit(new DeleteTopicCommand(topic.id()))
                .whenComplete((deleted, failure) -> shard.data().checkpointer().requestCheckpoint());
    }

    private static CompletableFuture<Void> all(List<CompletableFuture<Topic>> reported) {
        return CompletableFuture.allOf(reported.toArray(CompletableFuture[]::new));
    }

    /** Periodically applies missed topic changes to the shards that this node leads. */
    public void startOn(ScheduledExecutorService scheduler, Duration interval) {
        task.repeatScan(scheduler, interval, shards.state()::partitionCount, this::reconcile);
    }

    void reconcile() {
        shards.others().stream().filter(shard -> shard.leadership().isLeading()).forEach(this::reconcile);
    }

    private void reconcile(Shard shard) {
        reconciler.reconcile(shard);
        shard.state().catalog().topics().stream()
                .filter(topic -> isUnknown(topic.id()))
                .forEach(topic -> deleteIfDeletedInCatalog(shard, topic));
    }

    private List<Difference> differences(Shard shard) {
        return shards.catalog().state().catalog().topics().stream()
                .filter(topic -> topic.shards() > 1)
                .map(topic -> new Difference(topic, shard.state().catalog().find(topic.id())))
                .filter(each -> differs(each.copy(), each.topic()))
                .toList();
    }

    private void repair(Shard shard, Difference difference) {
        task.start(item(difference.topic(), shard), () -> put(shard, difference.topic()));
    }

    private boolean isUnknown(int topicId) {
        return shards.catalog().state().catalog().find(topicId).isEmpty();
    }

    /**
     * Deletes a topic from a shard, after confirming that the catalog has recorded the topic's deletion. The topic's
     * absence from the catalog is not proof enough, because this node's catalog replica may be lagging or installing a
     * snapshot.
     */
    private void deleteIfDeletedInCatalog(Shard shard, Topic topic) {
        Shard catalog = shards.catalog();
        task.start(
                item(topic, shard),
                () -> catalog.journal()
                        .view(position -> catalog.state().hasDeleted(topic.id()))
                        .thenCompose(isDeleted ->
                                isDeleted ? delete(shard, topic) : CompletableFuture.completedFuture(topic)));
    }

    private static boolean differs(Optional<Topic> known, Topic topic) {
        return known.isEmpty()
                || known.get().partitions() < topic.partitions()
                || !known.get().config().equals(topic.config());
    }

    private static String item(Topic topic, Shard shard) {
        return "topic '" + topic.name() + "', shard " + shard.number();
    }
}
