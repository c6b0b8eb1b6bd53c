package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.state.Catalog;
import io.mq.core.state.StateView;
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
    private CompletableFuture<Void> orders = CompletableFuture.completedFuture(null);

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
    public void start(PartitionFetch order) {
        orders = orders.thenCompose(
                        before -> isAsKnown(order) ? CompletableFuture.<Void>completedFuture(null) : catchUp.get())
                .thenRun(() -> open(order))
                .exceptionally(failure -> {
                    subscription.endLater(
                            Failures.refusal(failure, "partition %d cannot be read".formatted(order.partition())));
                    return null;
                });
    }

    /**
     * Returns whether the requested partition and generation are valid according to this node's state. If not, this
     * node may merely lag behind the group coordinator. For example, it may not have applied the addition of the
     * partition yet, or a deletion of the group that reset the generations.
     */
    private boolean isAsKnown(PartitionFetch order) {
        Topic known = present();
        return order.partition() >= 0 && order.partition() < known.partitions() && !isOutdated(known, order);
    }

    private Topic present() {
        return state.topic(topic.id()).orElse(topic);
    }

    private boolean isOutdated(Topic known, PartitionFetch order) {
        return state.generation(group, known, order.partition()) > order.generation();
    }

    private void open(PartitionFetch order) {
        Topic known = present();
        PartitionId partition = Catalog.require(known, order.partition());
        int itsShard = known.shardOf(order.partition());
        if (shard.orElse(itsShard) != itsShard) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "partition %d of topic '%s' is in shard %d; read it on a stream of that shard"
                            .formatted(order.partition(), topic.name(), itsShard),
                    Map.of("field", "shard"));
        }
        subscription.assign(() -> state.log(partition)
                .map(log -> new PartitionReader(
                                state,
                                group,
                                known,
                                partition,
                                order.generation(),
                                log,
                                order.offset(),
                                new DeliveryAttempts(order.earlier()))
                        .until(() -> isOutdated(known, order))
                        .withSendListener(order.onSent()))
                .orElse(null));
    }

    /**
     * Stops sending a partition.
     *
     * @param onReleased runs when the subscriber has finished with the partition
     */
    public void stop(int partition, Runnable onReleased) {
        orders = orders.thenRun(() -> subscription.revoke(topic.partition(partition), onReleased));
    }
}
