package io.mq.client.internal.consumer;

import io.mq.client.ConsumerConfig;
import io.mq.client.TopicPartition;
import io.mq.client.internal.connection.Connection;
import io.mq.proto.Assigned;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeReady;
import io.mq.proto.Position;
import io.mq.proto.Rejoin;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Manages a consumer's per-shard streams, one for each shard in which the consumer has partitions. The streams keep
 * running while the group coordinator is unavailable.
 *
 * <p>Confined to the event loop, except for {@link #isCreditDue}.
 */
final class ShardStreams {

    /** The components of the consumer that the per-shard streams use. */
    record Parts(ConsumeSession session, ConsumerLock lock, Assignments assignments, ReceiveBuffer buffer) {}

    private final ConsumerConfig config;
    private final Connection connection;
    private final Parts consumer;
    private final Assignments assignments;
    private final Map<Integer, ShardStream> byShard = new ConcurrentHashMap<>();
    private final Map<TopicPartition, ShardStream> byPartition = new HashMap<>();

    /**
     * The partitions that this consumer owned before it rejoined the group, and that the group coordinator has not yet
     * assigned to it again.
     */
    private final Set<TopicPartition> unconfirmed = new HashSet<>();

    /** The group coordinator's latest response to a join. Null before the first join and after {@link #closeAll}. */
    private ConsumeReady membership;

    ShardStreams(ConsumerConfig config, Connection connection, Parts consumer) {
        this.config = config;
        this.connection = connection;
        this.consumer = consumer;
        this.assignments = consumer.assignments();
    }

    /**
     * Returns the partitions that this consumer asks to keep when it rejoins the group, or empty if it has not joined
     * before.
     */
    Optional<Rejoin> rejoin() {
        List<Position> held = byShard.values().stream()
                .flatMap(shardStream -> shardStream.activePartitions().stream())
                .map(AssignedPartition::toPosition)
                .toList();
        return membership == null
                ? Optional.empty()
                : Optional.of(Rejoin.newBuilder().addAllHeld(held).build());
    }

    void joined(ConsumeReady ready) {
        membership = ready;
        unconfirmed.addAll(byPartition.keySet());
    }

    void assigned(TopicPartition name, Assigned assigned) {
        long generation = assigned.getGeneration();
        unconfirmed.remove(name);
        if (assignments
                .findActive(name)
                .filter(partition -> partition.generation == generation)
                .isPresent()) {
            consumer.session().progressed(name);
            return;
        }
        assignments.suspend(name);
        ShardStream shardStream = shardStream(assigned.getShard());
        byPartition.put(name, shardStream);
        boolean isContinued = assignments.assign(name, generation, assigned.getOffset(), shardStream.credit());
        shardStream.add(name);
        shardStream.giveCredit();
        if (isContinued) {
            consumer.session().committer().continued(name, generation);
        } else {
            consumer.session().committer().lost(name);
        }
    }

    private ShardStream shardStream(int shard) {
        ShardStream shardStream = byShard.get(shard);
        if (shardStream == null) {
            ConsumeInit init = ConsumeInit.newBuilder()
                    .addAllTopics(config.topics())
                    .setConsumerGroup(config.group().orElse(""))
                    .setConsumerId(membership.getConsumerId())
                    .setShard(shard)
                    .build();
            // Divide the consumer's credit equally among its per-shard streams. The coordinator reported the number of
            // shards when the consumer joined. Use the actual number of streams if that is higher, because partitions
            // may have been added in other shards since then.
            int shares = Math.max(membership.getShards(), byShard.size() + 1);
            shardStream = new ShardStream(
                    consumer, connection.forShard(shard), init, new CreditTracker(config, consumer.lock(), shares));
            byShard.put(shard, shardStream);
            shardStream.open();
        }
        return shardStream;
    }

    Optional<ShardStream> of(TopicPartition name) {
        return Optional.ofNullable(byPartition.get(name));
    }

    /** Asks the shard's leader to stop sending messages of this partition. */
    void stop(TopicPartition name) {
        assignments
                .findActive(name)
                .ifPresent(partition -> of(name).ifPresent(shardStream -> shardStream.stop(partition)));
    }

    /**
     * Called at the group coordinator's first heartbeat after a rejoin. Suspends the partitions that the coordinator
     * has not assigned to this consumer again.
     */
    void suspendUnconfirmed() {
        for (TopicPartition name : unconfirmed) {
            stop(name);
            assignments.suspend(name);
        }
        unconfirmed.clear();
        giveCredit();
    }

    /**
     * Removes a released or lost partition from its per-shard stream, and closes the stream if it has no partitions
     * left. Does nothing if the partition has been assigned to this consumer again in the meantime.
     */
    void forget(TopicPartition name) {
        ShardStream shardStream = assignments.find(name).isEmpty() ? byPartition.remove(name) : null;
        if (shardStream != null && shardStream.remove(name)) {
            byShard.values().remove(shardStream);
            shardStream.close();
        }
    }

    void refetchDropped() {
        byShard.values().forEach(ShardStream::refetchDropped);
    }

    boolean isCreditDue() {
        return !byShard.isEmpty()
                && byShard.values().stream()
                        .anyMatch(shardStream -> shardStream.credit().isDue());
    }

    void giveCredit() {
        byShard.values().forEach(ShardStream::giveCredit);
    }

    void closeAll() {
        byShard.values().forEach(ShardStream::close);
        byShard.clear();
        byPartition.clear();
        unconfirmed.clear();
        membership = null;
    }
}
