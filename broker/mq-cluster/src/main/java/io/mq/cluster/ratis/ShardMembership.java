package io.mq.cluster.ratis;

import io.mq.cluster.history.LogEnd;
import io.mq.cluster.ratisfixes.GuardedServer;
import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.error.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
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
 * Requests changes to a shard's replicas, voters and leader. Every change is agreed through Raft.
 *
 * <p>Thread-safe.
 */
public final class ShardMembership {

    /**
     * The timeout of a leadership transfer. The old leader rejects proposals during the transfer, and accepts them
     * again if the transfer times out.
     */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(1);

    /** How long an election that outlasts its transfer is awaited. */
    private static final Duration LATE_ELECTION_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** Transfers rarely time out, so no thread is kept for them. */
    private static final Executor NEW_THREAD = ClusterThreads.threadPerTask("mq-transfer");

    /**
     * The results of a transfer that failed before Ratis set its timeout. Ratis leaves such a transfer pending, and
     * rejects all proposals until the next election, so the leader must step down.
     */
    private static final Pattern FAILED_AT_ONCE =
            Pattern.compile("COMPLETED_EXCEPTIONALLY|NULL_FOLLOWER|NULL_LOG_APPENDER");

    private final RatisNode node;
    private final ShardReplica replica;

    /** @param replica this node's replica of the shard */
    public ShardMembership(RatisNode node, ShardReplica replica) {
        this.node = node;
        this.replica = replica;
    }

    /**
     * Adds a replica once it has caught up. It becomes a voter if there are fewer than {@code votersMax} voters, and an
     * observer otherwise. Call this on the leader.
     *
     * @param replaced a replica to remove in the same change; ignored if it is not a member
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

    /** Removes a replica. Call this on the leader. */
    public CompletableFuture<Void> remove(String peerId) throws IOException {
        return change(roles -> roles.remove(peerId));
    }

    /**
     * Promotes an observer, demotes a voter, or does both in one change. Call this on the leader, which cannot be
     * demoted. Fails immediately if the observer lags so far that it would delay commits.
     */
    public CompletableFuture<Void> changeVoters(Optional<String> promoted, Optional<String> demoted)
            throws IOException {
        ShardStatus status = replica.status();
        if (promoted.isPresent()) {
            Optional<String> late = whyNotCaughtUp(status, promoted.get());
            if (late.isPresent()) {
                return CompletableFuture.failedFuture(new IOException(late.get()));
            }
        }
        if (demoted.isPresent() && demoted.equals(status.leader())) {
            return CompletableFuture.failedFuture(new IOException(
                    "'%s' leads shard %s and must remain a voter".formatted(demoted.get(), replica.shard())));
        }
        // The leader and the coordinator may both replace a voter. Half of a swap would change the number of voters.
        if (promoted.isPresent()
                && demoted.isPresent()
                && status.observers().contains(promoted.get())
                        != status.voters().contains(demoted.get())) {
            return CompletableFuture.failedFuture(new IOException(
                    "the voters of shard %s have changed since the request".formatted(replica.shard())));
        }
        return change(roles -> {
            promoted.ifPresent(peer -> Roles.move(peer, roles.observers, roles.voters));
            demoted.ifPresent(peer -> Roles.move(peer, roles.voters, roles.observers));
        });
    }

    /** The mutable lists of voters and observers for a new Raft configuration. */
    private record Roles(List<RaftPeer> voters, List<RaftPeer> observers) {

        boolean has(String peerId) {
            return Stream.concat(voters.stream(), observers.stream()).anyMatch(peer -> hasId(peer, peerId));
        }

        void remove(String peerId) {
            voters.removeIf(peer -> hasId(peer, peerId));
            observers.removeIf(peer -> hasId(peer, peerId));
        }

        static void move(String peerId, List<RaftPeer> from, List<RaftPeer> to) {
            from.stream().filter(peer -> hasId(peer, peerId)).findFirst().ifPresent(peer -> {
                from.remove(peer);
                to.add(peer);
            });
        }

        private static boolean hasId(RaftPeer peer, String peerId) {
            return peer.getId().toString().equals(peerId);
        }
    }

    /** Changes the Raft configuration with a compare-and-set, which fails if there is a concurrent change. */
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
     * Transfers leadership to another replica. Call this on the leader. A failed transfer loses no data. Fails
     * immediately if the target lags so far that the shard would be unavailable for a long time.
     */
    public CompletableFuture<Void> transfer(String peerId) throws IOException {
        Optional<String> late = whyNotCaughtUp(replica.status(), peerId);
        if (late.isPresent()) {
            return CompletableFuture.failedFuture(new IOException(late.get()));
        }
        return requestTransfer(RaftPeerId.valueOf(peerId)).exceptionallyCompose(failure -> {
            if (failure.toString().contains("reconfiguration in progress")) {
                return CompletableFuture.failedFuture(new IOException(
                        "shard %s is changing its replicas, as when a node joins; try again when that node is ready"
                                .formatted(replica.shard())));
            }
            if (FAILED_AT_ONCE.matcher(failure.toString()).find()) {
                var _ = requestTransfer(null);
            }
            return isTimeout(failure)
                    ? CompletableFuture.runAsync(() -> awaitElection(peerId, failure), NEW_THREAD)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    /** Returns whether Ratis, on any node, has stopped waiting for a transfer. The target may still be elected. */
    public static boolean isTimeout(Throwable failure) {
        return failure.toString().contains("TIMED_OUT");
    }

    private void awaitElection(String peerId, Throwable timeout) {
        long start = System.nanoTime();
        while (replica.leader().isEmpty() && System.nanoTime() - start < LATE_ELECTION_TIMEOUT.toNanos()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        if (!replica.leader().equals(Optional.of(peerId))) {
            throw new CompletionException(Failures.cause(timeout));
        }
    }

    /** @param successor the next leader, or null to step down */
    private CompletableFuture<Void> requestTransfer(RaftPeerId successor) {
        RaftServer server = node.server();
        try {
            return outcome(server.transferLeadershipAsync(new TransferLeadershipRequest(
                    node.client(),
                    server.getId(),
                    node.group(replica.shard()),
                    node.nextCall(),
                    successor,
                    node.electionTimeout().extend(TRANSFER_TIMEOUT).toMillis())));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the reason why a replica does not count as caught up, or empty if it has caught up. */
    private Optional<String> whyNotCaughtUp(ShardStatus status, String peerId) {
        Long lag = status.lags().get(peerId);
        if (lag == null) {
            return Optional.of("'%s' does not follow this node in shard %s".formatted(peerId, replica.shard()));
        }
        return lag <= ShardReplica.LAG_ENTRIES_MAX
                ? Optional.empty()
                : Optional.of("'%s' is %d entries behind in shard %s; wait until it has caught up"
                        .formatted(peerId, lag, replica.shard()));
    }

    /**
     * Starts an election immediately instead of waiting for the election timeout. This deposes even a healthy leader,
     * so call it only when the leader is known to have failed.
     */
    public void startElection(String formerLeader) throws IOException {
        RaftServer server = node.server();
        ShardStatus status = replica.status();
        if (status.isLeading()) {
            return;
        }
        LogEnd end = status.end();
        // An empty log ends at index -1, which Ratis rejects in this request. Send term 0 and index 0 instead.
        TermIndex last = TermIndex.valueOf(end.term(), Math.max(0, end.index()));
        var _ = GuardedServer.of(server)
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
