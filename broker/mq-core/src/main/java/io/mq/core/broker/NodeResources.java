package io.mq.core.broker;

import io.mq.core.broker.metrics.TrafficCounters;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.BrokerThreads;
import io.mq.core.cluster.BrokerClock;
import io.mq.core.encryption.Keyring;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.memory.Share;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ReserveFile;
import java.time.Instant;
import java.util.Optional;

/**
 * What all components of a broker share.
 *
 * @param platform has the clock for timestamps. A component that lets anything expire gets
 *     {@link BrokerClock#earliest}.
 * @param membership empty unless the node belongs to a cluster
 */
record NodeResources(
        BrokerConfig config,
        BrokerPlatform platform,
        BrokerClock clock,
        DataDirectory directory,
        ReserveFile reserve,
        MemoryBudget memory,
        Keyring keyring,
        TrafficCounters counters,
        BrokerThreads threads,
        Optional<NodeMembership> membership) {

    /** Creates the resources. The caller must stop the threads. */
    static NodeResources start(
            BrokerConfig config,
            BrokerPlatform platform,
            DataDirectory directory,
            Optional<NodeMembership> membership) {
        BrokerClock clock = membership
                .map(node -> node.createClock(platform.clock(), platform.nanoClock()))
                .orElseGet(() -> BrokerClock.of(platform.clock()));
        MemoryBudget memory = new MemoryBudget(config.memory());
        // The tail cache (the cache of the newest batches) fills up quickly and then stays at its size limit. So charge
        // its full size to the memory budget once, instead of tracking each entry.
        memory.account(Share.TAIL_CACHE).charge(config.memory().of(Share.TAIL_CACHE));
        return new NodeResources(
                config,
                platform.withClock(clock.latest()),
                clock,
                directory,
                new ReserveFile(directory, config.freeBytesMin()),
                memory,
                Keyring.of(config.masterKeys(), platform.random()),
                new TrafficCounters(),
                BrokerThreads.start(config.deliveryThreads(), memory.account(Share.LARGE_READS)),
                membership);
    }

    MemoryAccount account(Share share) {
        return memory.account(share);
    }

    /** Returns the time for cleanups that need no leader. Nothing is old until the node has compared its clock. */
    Instant cleanupTime() {
        return membership.map(NodeMembership::isClockSet).orElse(true)
                ? clock.earliest().instant()
                : Instant.EPOCH;
    }

    int shardCount() {
        return membership.map(NodeMembership::shards).orElse(1);
    }
}
