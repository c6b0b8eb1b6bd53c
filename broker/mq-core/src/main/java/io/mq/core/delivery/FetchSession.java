package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.StateView;
import io.mq.core.state.topic.Catalog;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Sends a subscriber the messages of the partitions that it requests. The subscriber gets each partition, with a
 * generation, from the group coordinator, which may be another node. The session stops sending a partition as soon as
 * the replicated state has a newer generation for it.
 *
 * <p>Not thread-safe. No method blocks.
 */
public final class FetchSession {

    private final StateView state;
    private final Topic topic;
    private final String group;
    private final OptionalInt shard;
    private final Subscription subscription;
    private final CompletableFuture<Void> ended;
    private final Supplier<CompletableFuture<Void>> catchUp;

    /**
     * Completes when all start and stop requests so far have reached the subscription. Each new request is chained to
     * this future, which keeps the requests in order.
     */
    private CompletableFuture<Void> pendingRequests = CompletableFuture.completedFuture(null);

    /**
     * A request to start sending a partition.
     *
     * @param earlier see {@link SubscriberAssignment#earlier}
     * @param onSent receives the next offset after each send; must not block
     */
    public record PartitionFetch(
            int partition, long generation, long offset, List<DeliveryAttempts.Run> earlier, LongConsumer onSent) {}

    /** @param catchUp returns a future that completes when this node has caught up with the other nodes */
    FetchSession(
            StateView state,
            Topic topic,
            String group,
            OptionalInt shard,
            Subscription subscription,
            CompletableFuture<Void> ended,
            Supplier<CompletableFuture<Void>> catchUp) {
        this.state = state;
        this.topic = topic;
        this.group = group;
        this.shard = shard;
        this.subscription = subscription;
        this.ended = ended;
        this.catchUp = catchUp;
    }

    public Subscription subscription() {
        return subscription;
    }

    /** Returns a future that completes when the session has ended and will send no more messages. */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /** Starts or restarts sending a partition. If the request fails, the subscription is ended. */
    public void start(PartitionFetch fetch) {
        pendingRequests = pendingRequests
                .thenCompose(before ->
                        matchesLocalState(fetch) ? CompletableFuture.<Void>completedFuture(null) : catchUp.get())
                .thenRun(() -> open(fetch))
                .exceptionally(failure -> {
                    subscription.endLater(Failures.toBrokerException(
                            failure, "partition %d cannot be read".formatted(fetch.partition())));
                    return null;
                });
    }

    /**
     * Returns whether the requested partition and generation are valid according to this node's state. If not, this
     * node may merely lag behind the group coordinator. For example, it may not have applied the addition of the
     * partition yet, or a deletion of the group that reset the generations.
     */
    private boolean matchesLocalState(PartitionFetch fetch) {
        Topic known = currentTopic();
        return fetch.partition() >= 0 && fetch.partition() < known.partitions() && !isOutdated(known, fetch);
    }

    private Topic currentTopic() {
        return state.topic(topic.id()).orElse(topic);
    }

    private boolean isOutdated(Topic known, PartitionFetch fetch) {
        return state.generation(group, known, fetch.partition()) > fetch.generation();
    }

    private void open(PartitionFetch fetch) {
        Topic known = currentTopic();
        PartitionId partition = Catalog.require(known, fetch.partition());
        int itsShard = known.shardOf(fetch.partition());
        if (shard.orElse(itsShard) != itsShard) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "partition %d of topic '%s' is in shard %d; read it on a stream of that shard"
                            .formatted(fetch.partition(), topic.name(), itsShard),
                    Map.of("field", "shard"));
        }
        subscription.assign(() -> state.log(partition)
                .map(log -> new PartitionReader(
                                state,
                                group,
                                known,
                                partition,
                                fetch.generation(),
                                log,
                                fetch.offset(),
                                new DeliveryAttempts(fetch.earlier()))
                        .until(() -> isOutdated(known, fetch))
                        .withSendListener(fetch.onSent()))
                .orElse(null));
    }

    /**
     * Stops sending a partition.
     *
     * @param onReleased runs when the subscriber has finished with the partition
     */
    public void stop(int partition, Runnable onReleased) {
        pendingRequests = pendingRequests.thenRun(() -> subscription.revoke(topic.partition(partition), onReleased));
    }
}
