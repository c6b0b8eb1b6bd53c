package io.mq.ejb.ratis;

import io.mq.core.error.Deadlines;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * This node's replica of a shard: its log is opened, and says what it knows of the shard.
 *
 * <p>Safe for use by any thread.
 */
public final class ShardReplica {

    /** What a replica may lack that keeps up: more than are under way to it. */
    static final long LAG_ENTRIES_MAX = 100;

    /** To close the log, and to read all of it again: it may have a gibibyte. */
    private static final Duration REOPEN_TIMEOUT = RatisNode.CLOSE_TIMEOUT.multipliedBy(2);

    private final RatisNode node;
    private final String shard;

    public ShardReplica(RatisNode node, String shard) {
        this.node = node;
        this.shard = shard;
    }

    public String shard() {
        return shard;
    }

    /** Whether this node keeps a replica, be it one that has yet to be added. */
    public boolean isHere() {
        if (!node.isStarted()) {
            return false;
        }
        RaftGroupId group = node.group(shard);
        for (RaftGroupId found : node.server().getGroupIds()) {
            if (found.equals(group)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the replica's log is open: it is not once a disk has failed, or the others do not count this replica any more. */
    public boolean isOpen() throws IOException {
        return !division().getInfo().getLifeCycleState().isClosingOrClosed();
    }

    /** Why this replica's log has to be opened anew; empty where it need not, but for {@link #isVoterByNameOnly}. */
    public Optional<String> whyToReopen() {
        ReplicaStateMachine stateMachine = node.log(shard).stateMachine();
        Optional<Throwable> appendsEnded = stateMachine.appendsEnded();
        if (stateMachine.isOutvoted()) {
            return Optional.of("it does not vote, as others say");
        } else if (appendsEnded.isPresent()) {
            return Optional.of("the engine appends nothing more to it since %s".formatted(appendsEnded.get()));
        } else if (stateMachine.takeover().isAbandoned()) {
            return Optional.of("no leader asks for the checkpoint that it has taken over");
        } else if (isObserverByNameOnly()) {
            return Optional.of("it observes from now on");
        }
        return Optional.empty();
    }

    /**
     * Whether the others count this replica as an observer, and the engine runs it as a voter: it would stand for election
     * when the leader is gone, and be outvoted. The engine says what a replica is when it opens the log, and makes a voter of
     * an observer later, but not the other way round.
     */
    boolean isObserverByNameOnly() {
        try {
            Division division = division();
            return isObserver(division) && division.getInfo().getCurrentRole() != RaftPeerRole.LISTENER;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether a replica has no vote, as far as its log goes. */
    static boolean isObserver(Division replica) {
        return replica.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                .anyMatch(peer -> peer.getId().equals(replica.getId()));
    }

    /**
     * Whether the others count this replica as a voter, and Ratis still waits for the leader to say that it has caught up. A
     * leader never says so to a replica that it has added as an observer. For a moment that is as it should be.
     */
    public boolean isVoterByNameOnly() {
        try {
            Division division = division();
            RaftConfiguration replicas = division.getRaftConf();
            boolean isVoter = replicas.getPreviousPeers().isEmpty()
                    && replicas.getCurrentPeers().stream()
                            .anyMatch(peer -> peer.getId().equals(division.getId()));
            return isVoter && division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING;
        } catch (IOException e) {
            return false;
        }
    }

    /** Has the engine open this replica's log anew; what was applied is not applied again. */
    public void reopen() throws IOException {
        RaftServer server = node.server();
        RaftGroup group = RaftGroup.valueOf(node.group(shard));
        RatisLog log = node.log(shard);
        log.reopening();
        try {
            Deadlines.run("reopening the Raft log of shard " + shard, REOPEN_TIMEOUT, () -> {
                require(server.groupManagement(GroupManagementRequest.newRemove(
                        node.client(), server.getId(), node.nextCall(), group.getGroupId(), false, false)));
                require(server.groupManagement(
                        GroupManagementRequest.newAdd(node.client(), server.getId(), node.nextCall(), group, false)));
            });
            log.reopened();
        } catch (IOException | RuntimeException e) {
            // The engine may hold its files, so that only a restart helps.
            log.stateMachine().failed(e);
            throw e;
        }
    }

    /** Begins the shard with this replica alone. */
    public void form() throws IOException {
        begin(RaftGroup.valueOf(node.group(shard), node.self()));
    }

    /** Begins a replica that waits to be added by the leader. */
    public void await() throws IOException {
        begin(RaftGroup.valueOf(node.group(shard)));
    }

    private void begin(RaftGroup group) throws IOException {
        RaftServer server = node.server();
        require(server.groupManagement(
                GroupManagementRequest.newAdd(node.client(), server.getId(), node.nextCall(), group, true)));
    }

    private void require(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException("the log of shard %s cannot be opened".formatted(shard), reply.getException());
        }
    }

    /**
     * The replica that leads, as far as this node knows; its own only once it has applied what earlier leaders have
     * committed.
     */
    public Optional<String> leader() {
        try {
            DivisionInfo info = division().getInfo();
            return Optional.ofNullable(info.getLeaderId())
                    .map(RaftPeerId::toString)
                    .filter(id -> !id.isEmpty() && (!info.isLeader() || info.isLeaderReady()));
        } catch (IOException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    /**
     * Whether this replica has applied nearly all that is committed. A leader tells its followers how far that is with what it
     * sends them; one whose log does not reach back to what the follower lacks says nothing.
     */
    public boolean isUpToDate() throws IOException {
        Division division = division();
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        return info.isLeader()
                || division.getCommitInfos().stream()
                        .filter(each ->
                                leader != null && each.getServer().getId().equals(leader.toByteString()))
                        .anyMatch(each -> each.getCommitIndex() - info.getLastAppliedIndex() <= LAG_ENTRIES_MAX);
    }

    /** How far a replica has applied its log, and how far it knows the log to be committed. */
    public record Progress(long appliedIndex, long commitIndex) {}

    public Progress progress() throws IOException {
        Division division = division();
        return new Progress(
                division.getInfo().getLastAppliedIndex(), division.getRaftLog().getLastCommittedIndex());
    }

    /** How long ago this replica heard from the leader that it follows; very long ago where it follows none. */
    public Duration sinceLeaderWasHeard() throws IOException {
        RoleInfoProto role = division().getInfo().getRoleInfoProto();
        return role.hasFollowerInfo()
                ? Duration.ofMillis(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs())
                : ChronoUnit.FOREVER.getDuration();
    }

    /** @throws IOException where this node keeps no replica, or not any more, or one whose log has ended */
    public ShardStatus status() throws IOException {
        Division division = division();
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        TermIndex last = lastEntry(division);
        RaftConfiguration replicas = division.getRaftConf();
        return new ShardStatus(
                info.isLeader() && info.isLeaderReady(),
                info.getCurrentTerm(),
                Optional.ofNullable(leader).map(RaftPeerId::toString).filter(id -> !id.isEmpty()),
                ids(replicas.getCurrentPeers()),
                ids(replicas.getCurrentPeers(RaftPeerRole.LISTENER)),
                replicas.getPreviousPeers().isEmpty()
                        && replicas.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex(),
                last == null ? new LogEnd(0, -1) : new LogEnd(last.getTerm(), last.getIndex()),
                matching(division));
    }

    private static Set<String> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toCollection(TreeSet::new));
    }

    private TermIndex lastEntry(Division division) throws IOException {
        try {
            return division.getRaftLog().getLastEntryTermIndex();
        } catch (IllegalStateException e) {
            throw new IOException("the log of shard %s is closed on this node".formatted(shard), e);
        }
    }

    /** For each other replica, where this one leads: up to where its log is known to be alike. */
    static Map<String, Long> matching(Division division) {
        if (!division.getInfo().isLeader()) {
            return Map.of();
        }
        Map<String, Long> matching = new HashMap<>();
        // In the same order as the indexes.
        List<ServerRpcProto> followers =
                division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        long[] indexes = division.getInfo().getFollowerMatchIndices();
        for (int i = 0; indexes != null && i < Math.min(followers.size(), indexes.length); i++) {
            matching.put(followers.get(i).getId().getId().toStringUtf8(), indexes[i]);
        }
        return matching;
    }

    private Division division() throws IOException {
        return node.server().getDivision(node.group(shard));
    }
}
