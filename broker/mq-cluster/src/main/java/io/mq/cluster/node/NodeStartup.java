package io.mq.cluster.node;

import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.ClusterIdentity.Standing;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.Peers;
import io.mq.cluster.ratis.DamagedLogException;
import io.mq.cluster.ratis.RatisConfig;
import io.mq.cluster.ratis.RatisNode;
import io.mq.cluster.rollback.RollbackDetector;
import io.mq.core.access.SignIn;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.storage.directory.DataDirectory;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Takes a node from its data directory to a connected Raft server: loads its identity, finds the number of shards,
 * connects to the other nodes and starts Ratis. One thread runs these steps, and any thread may read their results.
 */
final class NodeStartup {

    private final ClusterConfig config;
    private final Peers.Connector connector;
    private final Peers.Handler handler;

    private Set<Long> masterKeys = Set.of();
    private Optional<ClusterIdentity> identity = Optional.empty();

    /** This field and those below are null until their step has run. */
    private volatile NodeInfo info;

    private volatile RollbackDetector rollbacks;
    private volatile RatisNode ratis;
    private volatile Peers peers;

    NodeStartup(ClusterConfig config, Peers.Connector connector, Peers.Handler handler) {
        this.config = config;
        this.connector = connector;
        this.handler = handler;
    }

    void setMasterKeyIds(Set<Long> ids) {
        masterKeys = ids;
    }

    /** Loads or generates this node's ids, and returns the number of shards. */
    int identify(DataDirectory directory) throws IOException {
        identity = ClusterIdentity.load(directory, config);
        String givenId = config.nodeId().isEmpty() ? directory.nodeId() : config.nodeId();
        String nodeId = identity.map(ClusterIdentity::nodeId).orElse(givenId);
        String peerId = identity.map(ClusterIdentity::peerId).orElseGet(() -> ClusterIdentity.newPeerId(nodeId));
        rollbacks = RollbackDetector.open(
                directory.disk(), directory.raft(), peerId, new SecureRandom().nextLong(), InstantSource.system());
        OptionalInt count = identity.isPresent()
                ? OptionalInt.of(identity.get().shards())
                : ShardCount.findLocally(directory, config.shards());
        info = describe(nodeId, peerId, false, count.orElse(1));
        if (count.isPresent()) {
            return count.getAsInt();
        }
        // Only a node without data connects before its recovery, so "no data" is safe to announce.
        try {
            peers = connector.connect(config, info, handler);
        } catch (IOException e) {
            throw cannotListen(e);
        }
        return ShardCount.learn(peers, config);
    }

    private NodeInfo describe(String nodeId, String peerId, boolean hasData, int shards) {
        return new NodeInfo(
                config.addresses(nodeId),
                peerId,
                identity.map(ClusterIdentity::cluster),
                config.address().toString(),
                config.raft().toString(),
                hasData,
                /* isDraining= */ false,
                /* isFit= */ false,
                shards,
                FeatureLevels.NEWEST,
                FeatureLevels.FIRST,
                masterKeys,
                Optional.empty(),
                config.replicationFactor(),
                config.signIn().filter(mode -> mode != SignIn.OFF).isPresent());
    }

    void createRatis(DataDirectory directory, boolean hasData, int shards, int entryBytesMax) {
        info = describe(info.nodeId(), info.peerId(), hasData, shards);
        ratis = new RatisNode(
                new RatisConfig(
                        info.peerId(),
                        directory.raft(),
                        config.raft().host(),
                        config.raft().port(),
                        entryBytesMax,
                        shards,
                        config.electionTimeout(),
                        config.certificates()),
                directory.disk());
        ratis.setRollbackCheck(rollbacks);
    }

    /**
     * Connects to the other nodes, and then starts Ratis if this node belongs to a cluster. Connecting detects a
     * duplicate node id, and a node with a duplicate id must never vote.
     *
     * @param refusal why this node was rejected since it connected early, or an empty string
     */
    void connectAndStart(String refusal) throws IOException {
        connect(refusal);
        try {
            if (identity.isPresent() && identity.get().standing() != Standing.REMOVED) {
                ratis.start(identity.get().cluster());
            }
        } catch (DamagedLogException e) {
            peers.close();
            throw new StartupException(StartupFailure.CORRUPT_DATA, e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            peers.close();
            throw e;
        }
    }

    private void connect(String refusal) {
        try {
            ratis.requireFreePort();
            if (peers == null) {
                peers = connector.connect(config, info, handler);
                return;
            }
        } catch (IOException e) {
            throw cannotListen(e);
        }
        if (!refusal.isEmpty()) {
            throw new StartupException(StartupFailure.BAD_CONFIGURATION, refusal);
        }
        if (info.shards() > 1 || info.hasData()) {
            // Correct what this node announced before it had opened its shards.
            peers.announce(info);
        }
    }

    private StartupException cannotListen(IOException e) {
        return new StartupException(
                StartupFailure.ADDRESS_UNAVAILABLE,
                "this node cannot listen for cluster traffic at mq.cluster.addr=%s: %s; set an address of this machine where both the port and the next port are free"
                        .formatted(config.address(), e.getMessage()),
                e);
    }

    /** Returns the information that this node announces first. */
    NodeInfo info() {
        return info;
    }

    /** Returns the identity that this node had stored. */
    Optional<ClusterIdentity> identity() {
        return identity;
    }

    RollbackDetector rollbacks() {
        return rollbacks;
    }

    RatisNode ratis() {
        return ratis;
    }

    Peers peers() {
        return peers;
    }
}
