package io.mq.ejb.ratis;

import io.mq.ejb.ratisfixes.GuardedServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * What this node can have changed about who keeps replicas of a shard and who leads it. Everything is agreed upon by the
 * replicas themselves.
 *
 * <p>Safe for use by any thread.
 */
public final class ShardMembership {

    /** The engine takes nothing meanwhile, and goes on where the other does not lead by then. */
    private static final long TRANSFER_TIMEOUT_MILLIS = 1_000;

    private final RatisNode node;
    private final ShardReplica replica;

    /** @param replica this node's own */
    public ShardMembership(RatisNode node, ShardReplica replica) {
        this.node = node;
        this.replica = replica;
    }

    /**
     * Adds a replica once it has taken over what there is: as a voter where there are fewer than so many, else as an
     * observer. For the leader.
     *
     * @param replaced one that goes at the same time; none is one that is no replica
     */
    public CompletableFuture<Void> add(String peerId, String address, Optional<String> replaced, int votersMax)
            throws IOException {
        return change(roles -> {
            replaced.ifPresent(roles::remove);
            if (!roles.has(peerId)) {
                (roles.voters.size() < votersMax ? roles.voters : roles.observers).add(RatisNode.peer(peerId, address));
            }
        });
    }

    /** Removes a replica. For the leader. */
    public CompletableFuture<Void> remove(String peerId) throws IOException {
        return change(roles -> roles.remove(peerId));
    }

    /**
     * Has an observer vote, a voter observe, or both at once. For the leader, which goes on voting. Fails at once where the
     * observer has yet to take over so much that others would wait for it.
     */
    public CompletableFuture<Void> changeVoters(Optional<String> promoted, Optional<String> demoted)
            throws IOException {
        ShardStatus status = replica.status();
        if (promoted.isPresent()) {
            Optional<String> late = whyLate(status, promoted.get());
            if (late.isPresent()) {
                return CompletableFuture.failedFuture(new IOException(late.get()));
            }
        }
        if (demoted.isPresent() && demoted.equals(status.leader())) {
            return CompletableFuture.failedFuture(
                    new IOException("'%s' leads shard %s and has to vote".formatted(demoted.get(), replica.shard())));
        }
        return change(roles -> {
            promoted.ifPresent(peer -> Roles.move(peer, roles.observers, roles.voters));
            demoted.ifPresent(peer -> Roles.move(peer, roles.voters, roles.observers));
        });
    }

    /** What the replicas of a shard are to be: lists that may be changed. */
    private record Roles(List<RaftPeer> voters, List<RaftPeer> observers) {

        boolean has(String peerId) {
            return Stream.concat(voters.stream(), observers.stream()).anyMatch(peer -> isCalled(peer, peerId));
        }

        void remove(String peerId) {
            voters.removeIf(peer -> isCalled(peer, peerId));
            observers.removeIf(peer -> isCalled(peer, peerId));
        }

        static void move(String peerId, List<RaftPeer> from, List<RaftPeer> to) {
            from.stream().filter(peer -> isCalled(peer, peerId)).findFirst().ifPresent(peer -> {
                from.remove(peer);
                to.add(peer);
            });
        }

        private static boolean isCalled(RaftPeer peer, String peerId) {
            return peer.getId().toString().equals(peerId);
        }
    }

    /** Fails where somebody else changes something at the same time. */
    private CompletableFuture<Void> change(Consumer<Roles> change) throws IOException {
        RaftConfiguration current =
                node.server().getDivision(node.group(replica.shard())).getRaftConf();
        List<RaftPeer> voters = List.copyOf(current.getCurrentPeers());
        List<RaftPeer> observers = List.copyOf(current.getCurrentPeers(RaftPeerRole.LISTENER));
        Roles next = new Roles(new ArrayList<>(voters), new ArrayList<>(observers));
        change.accept(next);
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(voters)
                .setListenersInCurrentConf(observers)
                .setServersInNewConf(next.voters)
                .setListenersInNewConf(next.observers)
                .build();
        RaftServer server = node.server();
        return outcome(server.setConfigurationAsync(new SetConfigurationRequest(
                node.client(), server.getId(), node.group(replica.shard()), node.nextCall(), arguments)));
    }

    /**
     * Hands leadership over. For the leader; nothing is lost where the other cannot take it. Fails at once where that has yet
     * to take over so much that nobody would lead for long.
     */
    public CompletableFuture<Void> transfer(String peerId) throws IOException {
        Optional<String> late = whyLate(replica.status(), peerId);
        if (late.isPresent()) {
            return CompletableFuture.failedFuture(new IOException(late.get()));
        }
        RaftServer server = node.server();
        return outcome(server.transferLeadershipAsync(new TransferLeadershipRequest(
                node.client(),
                server.getId(),
                node.group(replica.shard()),
                node.nextCall(),
                RaftPeerId.valueOf(peerId),
                TRANSFER_TIMEOUT_MILLIS)));
    }

    /** Why a replica is not near the end of the log; empty where it is. */
    private Optional<String> whyLate(ShardStatus status, String peerId) {
        Long lag = status.lags().get(peerId);
        if (lag == null) {
            return Optional.of("'%s' does not follow this node in shard %s".formatted(peerId, replica.shard()));
        }
        return lag <= ShardReplica.LAG_ENTRIES_MAX
                ? Optional.empty()
                : Optional.of("'%s' has yet to take over %d entries of shard %s; wait until it has caught up"
                        .formatted(peerId, lag, replica.shard()));
    }

    /**
     * Has this replica stand for election at once instead of waiting for the leader's silence to last. It deposes a leader
     * that is well, so it is for who knows that it is not.
     */
    public void standForElection(String formerLeader) throws IOException {
        RaftServer server = node.server();
        ShardStatus status = replica.status();
        if (status.isLeading()) {
            return;
        }
        LogEnd end = status.end();
        // The engine refuses an empty log's own end here, and takes zeros for it.
        TermIndex last = TermIndex.valueOf(end.term(), Math.max(0, end.index()));
        var unused = GuardedServer.of(server)
                .startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(node.request(replica.shard(), formerLeader, server.getId(), node.nextCall()))
                        .setLeaderLastEntry(last.toProto())
                        .build());
    }

    private static CompletableFuture<Void> outcome(CompletableFuture<RaftClientReply> reply) {
        return reply.thenCompose(outcome -> outcome.isSuccess()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(outcome.getException()));
    }
}
