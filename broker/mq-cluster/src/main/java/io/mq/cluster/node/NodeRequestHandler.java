package io.mq.cluster.node;

import io.mq.cluster.loss.LossMonitor;
import io.mq.cluster.loss.LostOffsets;
import io.mq.cluster.peer.ClusterIdentity;
import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.NodeState;
import io.mq.cluster.ratis.ElectionTimeout;
import io.mq.cluster.ratis.ShardMembership;
import io.mq.cluster.ratis.ShardStatus;
import io.mq.cluster.shard.ChecksumMonitor;
import io.mq.cluster.shard.ReplicaSegments;
import io.mq.cluster.shard.ShardComponents;
import io.mq.core.broker.client.ClientDescription;
import io.mq.core.broker.group.IdleGroup;
import io.mq.core.command.RaiseLevelCommand;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Handles requests from other nodes. Thread-safe. A request may block on the disk or on other nodes. */
final class NodeRequestHandler {

    private static final Logger LOG = System.getLogger(NodeRequestHandler.class.getName());

    private static final byte[] EMPTY_RESPONSE = {};

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    /** A request for an election can overtake the view in which the leader is missing. */
    private static final Duration VIEW_WAIT = Duration.ofMillis(200);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final Map<String, ShardComponents> shardComponents;
    private final int replicationFactor;
    private final Duration commitTimeout;
    private final LocalBroker broker;
    private final LossMonitor losses;
    private final Node node;

    /** The operations that concern the whole node rather than one shard. */
    interface Node {

        NodeState state();

        /** Returns the nodes in this node's view. */
        List<NodeInfo> present();

        void setDraining(boolean isDraining);

        /** Called when the replicas with this peer id have been removed from the cluster. */
        void removed(String peerId);
    }

    /**
     * @param shardComponents the components of each shard, by shard name
     * @param replicationFactor the desired number of voters per shard
     */
    NodeRequestHandler(
            Map<String, ShardComponents> shardComponents,
            int replicationFactor,
            ElectionTimeout election,
            LocalBroker broker,
            LossMonitor losses,
            Node node) {
        this.shardComponents = Map.copyOf(shardComponents);
        this.replicationFactor = replicationFactor;
        this.commitTimeout = election.extend(COMMIT_TIMEOUT);
        this.broker = broker;
        this.losses = losses;
        this.node = node;
    }

    byte[] answer(NodeRequest request) throws IOException {
        if (request instanceof NodeRequest.AskState) {
            return node.state().encoded();
        } else if (request instanceof NodeRequest.AskReport) {
            return broker.report().encoded();
        } else if (request instanceof NodeRequest.AskClients) {
            return ClientDescription.encode(broker.clients().report());
        } else if (request instanceof NodeRequest.DisconnectClient client) {
            broker.clients().disconnect(client.id());
        } else if (request instanceof NodeRequest.PruneGroups prune) {
            return IdleGroup.encode(await(broker.idleGroups().pruneCoordinated(prune.request())));
        } else if (request instanceof NodeRequest.AskChecksums ask) {
            return ChecksumMonitor.encode(
                    components(ask.shard()).data().state().checksum().samples());
        } else if (request instanceof NodeRequest.CompareHistories compare) {
            return losses.answer(compare);
        } else if (request instanceof NodeRequest.ProbeOffsets probe) {
            return LostOffsets.answer(components(probe.shard()).data().state(), probe.probes());
        } else if (request instanceof NodeRequest.OpenSnapshot open) {
            return components(open.shard()).snapshotServer().serve().encoded();
        } else if (request instanceof NodeRequest.ReadSnapshot read) {
            return components(read.shard()).snapshotServer().read(read);
        } else if (request instanceof NodeRequest.ReadSegment read) {
            return ReplicaSegments.answer(components(read.shard()), read);
        } else if (request instanceof NodeRequest.ReadBatches read) {
            return ReplicaSegments.answer(components(read.shard()), read);
        } else if (request instanceof NodeRequest.CloseSnapshot close) {
            components(close.shard()).snapshotServer().release(close);
        } else if (request instanceof NodeRequest.Join join) {
            add(join);
        } else if (request instanceof NodeRequest.StartElection election) {
            startElection(election);
        } else if (request instanceof NodeRequest.SetDraining set) {
            node.setDraining(set.isDraining());
        } else if (request instanceof NodeRequest.HandOver handOver) {
            requireLeader(handOver.shard());
            await(membership(handOver.shard()).transfer(handOver.peerId()));
        } else if (request instanceof NodeRequest.ChangeVoters change) {
            requireLeader(change.shard());
            await(membership(change.shard()).changeVoters(change.promoted(), change.demoted()));
        } else if (request instanceof NodeRequest.Remove remove) {
            requireLeader(remove.shard());
            await(membership(remove.shard()).remove(remove.peerId()));
        } else if (request instanceof NodeRequest.RaiseLevel raise) {
            requireLeader(raise.shard());
            await(components(raise.shard())
                    .data()
                    .journal()
                    .submit(new RaiseLevelCommand(raise.level()))
                    .thenAccept(level -> {}));
        } else if (request instanceof NodeRequest.Removed removed) {
            node.removed(removed.peerId());
        }
        return EMPTY_RESPONSE;
    }

    private ShardComponents components(String shard) throws IOException {
        ShardComponents components = shardComponents.get(shard);
        if (components == null) {
            throw new IOException("this node has no shard %s".formatted(shard));
        }
        return components;
    }

    private ShardMembership membership(String shard) throws IOException {
        return components(shard).membership();
    }

    private ShardStatus requireLeader(String shard) throws IOException {
        ShardStatus status = components(shard).replica().status();
        if (!status.isLeading()) {
            throw new IOException("this node does not lead shard %s".formatted(shard));
        }
        return status;
    }

    private <T> T await(CompletableFuture<T> commit) throws IOException {
        try {
            return commit.get(commitTimeout.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("the replicas have not agreed within %d s".formatted(commitTimeout.toSeconds()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * Adds a joining replica. If the node already has a replica under another peer id, the node has lost its data, and
     * the new replica replaces the old one.
     */
    private void add(NodeRequest.Join join) throws IOException {
        ShardStatus status = requireLeader(join.shard());
        requireKnownLevel(join);
        String nodeId = ClusterIdentity.nodeOf(join.peerId());
        Optional<String> lost = status.replicas().stream()
                .filter(peer -> !peer.equals(join.peerId())
                        && ClusterIdentity.nodeOf(peer).equals(nodeId))
                .findFirst();
        var _ = membership(join.shard())
                .add(join.peerId(), join.raftAddress(), lost, replicationFactor)
                .exceptionally(e -> {
                    LOG.log(Level.DEBUG, "Node {0} was not added: {1}", nodeId, e.getMessage());
                    return null;
                });
    }

    /**
     * Rejects a node that does not support the shard's feature level. Its replica would stop at an unknown command,
     * which could cost the shard its majority.
     */
    private void requireKnownLevel(NodeRequest.Join join) throws IOException {
        int level = components(join.shard()).data().state().level().level();
        for (NodeInfo joining : node.present()) {
            if (joining.peerId().equals(join.peerId()) && joining.knownLevel() < level) {
                throw new IOException(joining.whyTooOld(level));
            }
        }
    }

    /**
     * Starts an election, but only if this node agrees that the leader is unreachable or unhealthy. The check is needed
     * because an election would depose even a healthy leader.
     */
    private void startElection(NodeRequest.StartElection election) throws IOException {
        long start = System.nanoTime();
        while (node.present().stream()
                .anyMatch(each -> each.peerId().equals(election.formerLeader()) && each.isFit())) {
            if (System.nanoTime() - start > VIEW_WAIT.toNanos()) {
                return;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        membership(election.shard()).startElection(election.formerLeader());
    }
}
