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
        return switch (request) {
            case NodeRequest.AskState _ -> node.state().encoded();
            case NodeRequest.AskReport _ -> broker.report().encoded();
            case NodeRequest.AskClients _ ->
                ClientDescription.encode(broker.clients().report());
            case NodeRequest.PruneGroups prune ->
                IdleGroup.encode(await(broker.idleGroups().pruneCoordinated(prune.request())));
            case NodeRequest.AskChecksums(String shard) ->
                ChecksumMonitor.encode(
                        components(shard).data().state().checksum().samples());
            case NodeRequest.CompareHistories compare -> losses.answer(compare);
            case NodeRequest.ProbeOffsets(String shard, byte[] probes) ->
                LostOffsets.answer(components(shard).data().state(), probes);
            case NodeRequest.OpenSnapshot(String shard) ->
                components(shard).snapshotServer().serve().encoded();
            case NodeRequest.ReadSnapshot read ->
                components(read.shard()).snapshotServer().read(read);
            case NodeRequest.ReadSegment read -> ReplicaSegments.answer(components(read.shard()), read);
            case NodeRequest.ReadBatches read -> ReplicaSegments.answer(components(read.shard()), read);
            case NodeRequest.DisconnectClient(String id) -> {
                broker.clients().disconnect(id);
                yield EMPTY_RESPONSE;
            }
            case NodeRequest.CloseSnapshot close -> {
                components(close.shard()).snapshotServer().release(close);
                yield EMPTY_RESPONSE;
            }
            case NodeRequest.Join join -> {
                add(join);
                yield EMPTY_RESPONSE;
            }
            case NodeRequest.StartElection election -> {
                startElection(election);
                yield EMPTY_RESPONSE;
            }
            case NodeRequest.SetDraining(boolean isDraining) -> {
                node.setDraining(isDraining);
                yield EMPTY_RESPONSE;
            }
            case NodeRequest.Removed(String peerId) -> {
                node.removed(peerId);
                yield EMPTY_RESPONSE;
            }
            case NodeRequest.HandOver(String shard, String peerId) ->
                answerWhenDone(led(shard).membership().transfer(peerId));
            case NodeRequest.ChangeVoters(String shard, var promoted, var demoted) ->
                answerWhenDone(led(shard).membership().changeVoters(promoted, demoted));
            case NodeRequest.Remove(String shard, String peerId) ->
                answerWhenDone(led(shard).membership().remove(peerId));
            case NodeRequest.RaiseLevel(String shard, int level) ->
                answerWhenDone(led(shard).data().journal().submit(new RaiseLevelCommand(level)));
            // ClusterNode answers these itself.
            case NodeRequest.AskTime _, NodeRequest.ExchangeMark _ -> EMPTY_RESPONSE;
        };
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

    /** Returns the components of a shard that this node must lead. */
    private ShardComponents led(String shard) throws IOException {
        requireLeader(shard);
        return components(shard);
    }

    private byte[] answerWhenDone(CompletableFuture<?> change) throws IOException {
        await(change);
        return EMPTY_RESPONSE;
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
