package io.mq.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.mq.core.broker.Broker;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.wire.Times;
import io.mq.proto.Leader;
import io.mq.proto.ShardLeader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Serves WatchLeader calls, which report the shard leaders known to this node. Clients use them to connect to a leader
 * directly, and to learn of the new leader when the old one hangs. Each update contains the full state, so updates for
 * a slow client are dropped instead of buffered.
 *
 * <p>Thread-safe.
 */
public final class LeaderWatches {

    /** The heartbeat interval. A client that misses several heartbeats switches to another node. */
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    private final Broker broker;
    private final String nodeId;
    private final List<Leadership> shards;
    private final EventLoops loops;
    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

    /** An open WatchLeader call and its event loop. */
    private record Watch(ServerCallStreamObserver<Leader> call, Executor loop) {}

    /** @param timer schedules the heartbeats */
    public LeaderWatches(Broker broker, EventLoops loops, ScheduledExecutorService timer) {
        this.broker = broker;
        this.nodeId = broker.status().nodeId();
        this.shards = broker.leaderships();
        this.loops = loops;
        shards.forEach(shard -> shard.onChange(this::notifyWatchers));
        if (isClustered()) {
            var _ = timer.scheduleWithFixedDelay(
                    this::notifyWatchers,
                    HEARTBEAT_INTERVAL.toNanos(),
                    HEARTBEAT_INTERVAL.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    @SuppressWarnings("ReferenceEquality") // ALONE is a sentinel.
    private boolean isClustered() {
        return shards.get(0) != Leadership.ALONE;
    }

    /** Registers a call and sends it the current leaders. Must be called on the call's event loop. */
    void open(ServerCallStreamObserver<Leader> call) {
        Watch watch = new Watch(call, loops.current());
        call.setOnCancelHandler(() -> watches.remove(watch));
        call.setOnCloseHandler(() -> watches.remove(watch));
        watches.add(watch);
        call.onNext(current());
    }

    private void notifyWatchers() {
        watches.forEach(watch -> watch.loop().execute(() -> {
            if (watch.call().isReady()) {
                watch.call().onNext(current());
            }
        }));
    }

    private Leader current() {
        ShardLeader first = leader(shards.get(0));
        Leader.Builder message = Leader.newBuilder()
                .setAnsweringNodeId(nodeId)
                .setNodeId(first.getNodeId())
                .setGrpcAddress(first.getGrpcAddress())
                .addAllUnavailableShards(broker.availability().avoided())
                .setIndependentShards(shards.size() > 1)
                .setSpreadsReaders(broker.distributesCoordinators());
        shards.stream().skip(1).map(this::leader).forEach(message::addOthers);
        if (isClustered()) {
            message.setNextWithin(Times.toProto(HEARTBEAT_INTERVAL));
        }
        return message.build();
    }

    private ShardLeader leader(Leadership shard) {
        ShardLeader.Builder message = ShardLeader.newBuilder();
        Optional<NodeAddresses> other = shard.otherLeader();
        if (other.isPresent()) {
            message.setNodeId(other.get().nodeId()).setGrpcAddress(other.get().grpc());
        } else if (shard.isLeading()) {
            message.setNodeId(nodeId);
        }
        return message.build();
    }
}
