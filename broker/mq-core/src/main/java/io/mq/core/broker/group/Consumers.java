package io.mq.core.broker.group;

import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.shard.Limits;
import io.mq.core.broker.shard.Shards;
import io.mq.core.delivery.DeliveryRole;
import io.mq.core.delivery.FetchSession;
import io.mq.core.delivery.SubscribeRequest;
import io.mq.core.delivery.Subscriber;
import io.mq.core.delivery.Subscription;
import io.mq.core.delivery.Subscriptions;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Names;
import java.time.InstantSource;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Opens subscriptions for standalone consumers and for members of consumer groups.
 *
 * <p>Thread-safe.
 */
public final class Consumers {

    private final Shards shards;
    private final ConsumerAdmission admission;
    private final Subscriptions subscriptions;
    private final GroupLimiter limiter;
    private final GroupRegistry registry;
    private final StallDetector stalls;
    private final Limits limits;
    private final Supplier<String> nodeId;

    /**
     * The counter for generated consumer ids. It starts from the current time instead of 0, so that a restarted node
     * does not issue an id that a consumer is still using.
     */
    private final AtomicLong idCounter;

    public Consumers(
            Shards shards,
            ConsumerAdmission admission,
            Subscriptions subscriptions,
            GroupLimiter limiter,
            GroupRegistry registry,
            StallDetector stalls,
            Limits limits,
            Supplier<String> nodeId,
            InstantSource clock) {
        this.shards = shards;
        this.admission = admission;
        this.registry = registry;
        this.stalls = stalls;
        this.idCounter = new AtomicLong(clock.millis() * 1000);
        this.subscriptions = subscriptions;
        this.limiter = limiter;
        this.limits = limits;
        this.nodeId = nodeId;
    }

    /**
     * Starts delivering messages to a subscriber.
     *
     * @throws BrokerException if a name is invalid, the topic or partition does not exist, or a limit is reached
     */
    public Subscription subscribe(SubscribeRequest request, Subscriber subscriber) {
        if (!request.hasGroup()) {
            return subscriptions.subscribe(request, subscriber);
        }
        requireValidMember(request);
        limiter.requireCapacityFor(request.group());
        boolean isNew = !shards.state().hasGroup(request.group()) && !subscriptions.hasMembers(request.group());
        Subscription subscription = subscriptions.subscribe(
                request.consumerId().isEmpty() ? request.withConsumerId(newId("")) : request, subscriber);
        if (isNew) {
            registry.register(request.group());
        }
        stalls.joined(request.group(), request.topic());
        return subscription;
    }

    /**
     * Opens a fetch session, which delivers the partitions that the consumer requests. A new session has no partitions.
     *
     * @param shard see {@link DeliveryRole.FetchServing}
     * @throws BrokerException for the same reasons as {@link #subscribe}
     */
    public FetchSession openFetchSession(SubscribeRequest request, OptionalInt shard, Subscriber subscriber) {
        if (request.hasGroup()) {
            requireValidMember(request);
        }
        if (shard.stream().anyMatch(number -> number < 0 || number >= shards.count())) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "shard must be one of 0 to %d, found %d".formatted(shards.count() - 1, shard.getAsInt()),
                    Map.of("field", "shard"));
        }
        return subscriptions.openFetchSession(request, shard, subscriber, shards::caughtUp);
    }

    /**
     * Returns whether this node can deliver any partition from its own replicas, even if another node leads the
     * partition.
     */
    public boolean servesAllShards() {
        return shards.distributesCoordinators() && admission.areReplicasCurrent();
    }

    private void requireValidMember(SubscribeRequest request) {
        limiter.requireValidName(request.group());
        if (shards.state().settings(request.group()).isQueue()) {
            throw GroupConfigurer.queueGroup(request.group());
        }
        if (request.partition().isPresent()) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "partition cannot be chosen in a consumer group, whose members share all partitions; leave it unset, or read without a group",
                    Map.of("field", "partition"));
        }
        if (!request.consumerId().isEmpty()) {
            Names.requireValid("consumer_id", request.consumerId(), limits.nameCharsMax());
        }
    }

    /** Generates an id for a consumer that did not provide one: the label as a valid name, and a unique suffix. */
    public String newId(String label) {
        String words = (label + "-").replaceAll("[^A-Za-z0-9._]+", "-").replaceFirst("^-", "");
        String id = (words.isEmpty() ? "consumer-" : words)
                + ClientInfo.shortId(nodeId.get() + " consumer " + idCounter.incrementAndGet());
        return id.substring(Math.max(0, id.length() - limits.nameCharsMax()));
    }

    /** Ends all subscriptions and rejects new ones. */
    public void drain() {
        subscriptions.endAll(BrokerException.shuttingDown("subscribe on another node, or retry after the restart"));
    }

    /** Returns a future that completes when {@link #drain} has notified every subscriber. */
    public CompletableFuture<Void> drained() {
        return subscriptions.allEnded();
    }
}
