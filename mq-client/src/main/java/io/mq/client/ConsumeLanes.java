package io.mq.client;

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
final class ConsumeLanes {

    /** The components of the consumer that the per-shard streams use. */
    record Parts(ConsumeSession session, ConsumerLock lock, Assignments assignments, ReceiveBuffer buffer) {}

    private final ConsumerConfig config;
    private final Connection connection;
    private final Parts consumer;
    private final Assignments assignments;
    private final Map<Integer, ConsumeLane> byShard = new ConcurrentHashMap<>();
    private final Map<TopicPartition, ConsumeLane> byPartition = new HashMap<>();

    /** The partitions that an earlier group coordinator assigned and the current coordinator has not confirmed yet. */
    private final Set<TopicPartition> unconfirmed = new HashSet<>();

    /** The group coordinator's latest response to a join. Null before the first join and after {@link #closeAll}. */
    private ConsumeReady membership;

    ConsumeLanes(ConsumerConfig config, Connection connection, Parts consumer) {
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
                .flatMap(lane -> lane.reading().stream())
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
                .reading(name)
                .filter(partition -> partition.generation == generation)
                .isPresent()) {
            consumer.session().progressed(name);
            return;
        }
        assignments.suspend(name);
        ConsumeLane lane = lane(assigned.getShard());
        byPartition.put(name, lane);
        boolean isContinued = assignments.assign(name, generation, assigned.getOffset(), lane.credit());
        lane.add(name);
        lane.giveCredit();
        if (isContinued) {
            consumer.session().committer().continued(name, generation);
        } else {
            consumer.session().committer().lost(name);
        }
    }

    private ConsumeLane lane(int shard) {
        ConsumeLane lane = byShard.get(shard);
        if (lane == null) {
            ConsumeInit init = ConsumeInit.newBuilder()
                    .addAllTopics(config.topics())
                    .setConsumerGroup(config.group().orElse(""))
                    .setConsumerId(membership.getConsumerId())
                    .setShard(shard)
                    .build();
            // The topics may have spread to more shards since the group coordinator reported the count.
            int shares = Math.max(membership.getShards(), byShard.size() + 1);
            lane = new ConsumeLane(
                    consumer, connection.forShard(shard), init, new TakenCredit(config, consumer.lock(), shares));
            byShard.put(shard, lane);
            lane.open();
        }
        return lane;
    }

    Optional<ConsumeLane> of(TopicPartition name) {
        return Optional.ofNullable(byPartition.get(name));
    }

    /** Asks the shard's leader to stop sending messages of this partition. */
    void stop(TopicPartition name) {
        assignments.reading(name).ifPresent(partition -> of(name).ifPresent(lane -> lane.stop(partition)));
    }

    /** Suspends the partitions that the group coordinator has not assigned again by its first heartbeat. */
    void suspendUnconfirmed() {
        for (TopicPartition name : unconfirmed) {
            stop(name);
            assignments.suspend(name);
        }
        unconfirmed.clear();
        giveCredit();
    }

    /** Removes a partition unless it was assigned again. Closes its shard's stream if that has no other partitions. */
    void forget(TopicPartition name) {
        ConsumeLane lane = assignments.find(name).isEmpty() ? byPartition.remove(name) : null;
        if (lane != null && lane.remove(name)) {
            byShard.values().remove(lane);
            lane.close();
        }
    }

    void fillHoles() {
        byShard.values().forEach(ConsumeLane::fillHoles);
    }

    boolean isCreditDue() {
        return !byShard.isEmpty()
                && byShard.values().stream().anyMatch(lane -> lane.credit().isDue());
    }

    void giveCredit() {
        byShard.values().forEach(ConsumeLane::giveCredit);
    }

    void closeAll() {
        byShard.values().forEach(ConsumeLane::close);
        byShard.clear();
        byPartition.clear();
        unconfirmed.clear();
        membership = null;
    }
}
