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
 * Sends a subscriber those partitions of a topic that it is told to: the group's home, which may be another node, has assigned
 * them. A partition's own log has the last word, and nothing is sent under a generation that it has ended.
 *
 * <p>For one thread at a time; nothing here waits.
 */
public final class Feed {

    private final StateView state;
    private final Topic topic;
    private final String group;
    private final OptionalInt shard;
    private final Subscription subscription;
    private final CompletableFuture<Void> ended;
    private final Supplier<CompletableFuture<Void>> catchUp;

    /** Completes when all orders so far have reached the subscription: one that has to wait is not overtaken. */
    private CompletableFuture<Void> orders = CompletableFuture.completedFuture(null);

    /**
     * A partition to send.
     *
     * @param earlier as in {@link Tenure#earlier}
     * @param onSent told the next offset whenever messages were sent; must return at once
     */
    public record Order(
            int partition, long generation, long offset, List<DeliveryAttempts.Run> earlier, LongConsumer onSent) {}

    /** @param catchUp completes when this node has applied what others have */
    Feed(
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

    /** Completes when the last message has been sent. */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /** Begins to send a partition, or begins anew. An order that cannot be followed ends the subscription. */
    public void start(Order order) {
        orders = orders.thenCompose(
                        before -> isAsKnown(order) ? CompletableFuture.<Void>completedFuture(null) : catchUp.get())
                .thenRun(() -> open(order))
                .exceptionally(failure -> {
                    subscription.endLater(
                            Failures.refusal(failure, "partition %d cannot be read".formatted(order.partition())));
                    return null;
                });
    }

    /** The home may know before this node that a partition was added, or that a group was deleted and counts from the start. */
    private boolean isAsKnown(Order order) {
        Topic known = present();
        return order.partition() >= 0 && order.partition() < known.partitions() && !isOutdated(known, order);
    }

    private Topic present() {
        return state.topic(topic.id()).orElse(topic);
    }

    private boolean isOutdated(Topic known, Order order) {
        return state.generation(group, known, order.partition()) > order.generation();
    }

    private void open(Order order) {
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
                        .telling(order.onSent()))
                .orElse(null));
    }

    /** @param onReleased runs when the subscriber is through with the partition */
    public void stop(int partition, Runnable onReleased) {
        orders = orders.thenRun(() -> subscription.revoke(topic.partition(partition), onReleased));
    }
}
