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
 * A consumer's lanes: one for each shard in which it has partitions. They go on while the group's home is away.
 *
 * <p>Confined to the loop, but for {@link #isCreditDue}.
 */
final class ConsumeLanes {

    /** What lanes work with of their consumer. */
    record Parts(ConsumeSession session, ConsumerLock lock, Assignments assignments, ReceiveBuffer buffer) {}

    private final ConsumerConfig config;
    private final Connection connection;
    private final Parts consumer;
    private final Assignments assignments;
    private final Map<Integer, ConsumeLane> byShard = new ConcurrentHashMap<>();
    private final Map<TopicPartition, ConsumeLane> byPartition = new HashMap<>();

    /** Partitions from an earlier home, of which the present one has said nothing. */
    private final Set<TopicPartition> unconfirmed = new HashSet<>();

    /** The latest home's; null before the first, and after all was given up. */
    private ConsumeReady membership;

    ConsumeLanes(ConsumerConfig config, Connection connection, Parts consumer) {
        this.config = config;
        this.connection = connection;
        this.consumer = consumer;
        this.assignments = consumer.assignments();
    }

    /** What the next home is to leave with this consumer; empty where it has had no home. */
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
            // Topics may have grown into more shards since the home has counted them.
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

    /** Has no more messages sent of a partition. */
    void stop(TopicPartition name) {
        assignments.reading(name).ifPresent(partition -> of(name).ifPresent(lane -> lane.stop(partition)));
    }

    /** The home has had the time to say which partitions stay. */
    void suspendUnconfirmed() {
        for (TopicPartition name : unconfirmed) {
            stop(name);
            assignments.suspend(name);
        }
        unconfirmed.clear();
        giveCredit();
    }

    /** Forgets a partition unless it was assigned again, and closes a lane that has no other. */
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
