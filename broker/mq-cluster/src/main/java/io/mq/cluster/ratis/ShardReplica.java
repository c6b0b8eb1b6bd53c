package io.mq.cluster.ratis;

import io.mq.cluster.history.CommittedHistory;
import io.mq.cluster.history.LogEnd;
import io.mq.cluster.ratisfixes.FailedApplyThreads;
import io.mq.core.error.Deadlines;
import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import io.mq.core.journal.RaftLog;
import java.io.IOException;
import java.nio.file.Path;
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
 * This node's replica of a shard. Creates and reopens the shard's Raft log, and reports its Raft state.
 *
 * <p>Thread-safe.
 */
public final class ShardReplica {

    /**
     * The maximum lag at which a replica counts as caught up. This exceeds the number of entries normally in flight.
     */
    static final long LAG_ENTRIES_MAX = 100;

    /** The timeout for reopening the Raft log. It covers closing the log and then reading up to 1 GiB of entries. */
    private static final Duration REOPEN_TIMEOUT = RatisNode.CLOSE_TIMEOUT.multipliedBy(2);

    /** Reopening the log and the following election each start a segment, in this shard and perhaps in all others. */
    private static final long REOPEN_BYTES_MIN = 4L * RaftLog.FILE_BYTES_MAX;

    private final RatisNode node;
    private final String shard;

    /** Whether a full disk has kept the log from reopening. */
    private volatile boolean isReopenRefused;

    public ShardReplica(RatisNode node, String shard) {
        this.node = node;
        this.shard = shard;
    }

    public String shard() {
        return shard;
    }

    /**
     * Returns whether this node has a replica of the shard, even if the leader has not added it to the Raft group yet.
     */
    public boolean exists() {
        return node.isStarted() && (node.log(shard).isReopening() || hasDivision());
    }

    private boolean hasDivision() {
        RaftGroupId group = node.group(shard);
        for (RaftGroupId found : node.server().getGroupIds()) {
            if (found.equals(group)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the Raft log is open. Ratis closes it when it fails to read or apply an entry, or when the other
     * replicas no longer count this replica as a voter.
     */
    public boolean isOpen() {
        return hasDivision() && !isClosed();
    }

    /**
     * Returns the reason why the Raft log must be reopened, or empty if there is none. Does not check
     * {@link #isPromotionPending}, and is empty while the log {@linkplain #isOutOfSpace waits for space}.
     */
    public Optional<String> whyToReopen() {
        // Read this first, because a failed write marks the state machine before it closes the log.
        boolean isClosed = isClosed();
        ReplicaStateMachine stateMachine = node.log(shard).stateMachine();
        Optional<Throwable> appendsEnded = stateMachine.appendFailure();
        if (isOutOfSpace() || node.log(shard).isReopening() || stateMachine.isClosing()) {
            return Optional.empty();
        } else if (isClosed) {
            return Optional.of("Ratis has closed it after an error, or because this replica is not a voter");
        } else if (appendsEnded.isPresent()) {
            return Optional.of("Ratis stopped appending after %s".formatted(appendsEnded.get()));
        } else if (stateMachine.installation().isAbandoned()) {
            return Optional.of("no leader has asked for the result of the snapshot installation");
        } else if (isDemotionPending()) {
            return Optional.of("the replica has become an observer");
        }
        return Optional.empty();
    }

    private boolean isClosed() {
        try {
            return division().getInfo().getLifeCycleState().isClosingOrClosed();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns whether this replica has been demoted to observer but Ratis still runs it as a voter. Ratis applies a
     * demotion, unlike a promotion, only when it opens the log, so the log must be reopened. Otherwise the replica
     * would start an election when the leader fails, and the other replicas would reject it.
     */
    boolean isDemotionPending() {
        try {
            Division division = division();
            return isObserver(division) && division.getInfo().getCurrentRole() != RaftPeerRole.LISTENER;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether a replica is an observer according to the configuration in its own log. */
    static boolean isObserver(Division replica) {
        return replica.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                .anyMatch(peer -> peer.getId().equals(replica.getId()));
    }

    /**
     * Returns whether this replica is a voter in the Raft configuration but cannot vote yet. Ratis first waits for the
     * leader to confirm that the replica has caught up, which is normally quick. However, a leader of mq 0.6.0 never
     * confirms a replica that joined as an observer, which then cannot vote until its log is reopened.
     */
    public boolean isPromotionPending() {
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

    /** Returns whether a full disk has stopped the Raft log. The replica then rejects requests until {@link #reopen}. */
    public boolean isOutOfSpace() {
        return isReopenRefused || node.log(shard).stateMachine().isOutOfSpace();
    }

    public boolean hasSpaceToReopen() throws IOException {
        return new NioDisk().usableBytes(node.directory(shard)) >= REOPEN_BYTES_MIN;
    }

    /** Closes the Raft log until {@link #reopen}, so that this replica neither leads nor starts elections. */
    public void suspend() throws IOException {
        RatisLog log = node.log(shard);
        log.suspend();
        log.stateMachine().appends().failUnfinished("the log was closed");
    }

    /**
     * Closes and reopens this replica's Raft log. Entries that were already applied are not applied again. If the disk is
     * full, the log stays closed and {@link #isOutOfSpace} is true.
     */
    public void reopen() throws IOException {
        if (isClosed() && !hasSpaceToReopen()) {
            // If Ratis cannot store a configuration, it closes the log without telling the state machine why.
            isReopenRefused = true;
            return;
        }
        RaftServer server = node.server();
        RaftGroup group = RaftGroup.valueOf(node.group(shard));
        RatisLog log = node.log(shard);
        Path current = node.directory(shard).resolve("current");
        boolean isUnverified = isOutOfSpace() || isClosed();
        log.reopening();
        try {
            Deadlines.run("reopening the Raft log of shard " + shard, REOPEN_TIMEOUT, () -> {
                log.stateMachine().snapshotRequests().awaitIdle();
                if (hasDivision()) {
                    FailedApplyThreads.watch(server, group.getGroupId());
                    require(server.groupManagement(GroupManagementRequest.newRemove(
                            node.client(), server.getId(), node.nextCall(), group.getGroupId(), false, false)));
                }
                if (isUnverified) {
                    // As after a crash, the last entries may be torn or not fsynced, and any entry may be damaged.
                    new LogFiles(new NioDisk()).prepareLog(current);
                }
                require(server.groupManagement(
                        GroupManagementRequest.newAdd(node.client(), server.getId(), node.nextCall(), group, false)));
            });
            isReopenRefused = false;
            log.reopened();
        } catch (IOException | RuntimeException e) {
            isReopenRefused = !hasDivision() && WriteFailures.isOutOfSpace(e, current);
            if (isReopenRefused) {
                log.stateMachine().unlock();
                return;
            }
            // Fail the replica instead of retrying. Ratis may still have the log's files open, so only a restart of the
            // node can recover.
            log.stateMachine().failed(e);
            throw e;
        }
    }

    /** Creates the shard's Raft group with this replica as its only member. */
    public void form() throws IOException {
        begin(RaftGroup.valueOf(node.group(shard), node.self()));
    }

    /** Creates an empty replica, which waits for the leader to add it to the Raft group. */
    public void createEmpty() throws IOException {
        begin(RaftGroup.valueOf(node.group(shard)));
    }

    private void begin(RaftGroup group) throws IOException {
        RaftServer server = node.server();
        Disk disk = new NioDisk();
        Path directory = node.directory(shard);
        boolean isNew = !disk.exists(directory);
        ReplicaStateMachine stateMachine = node.log(shard).stateMachine();
        stateMachine.creating();
        try {
            require(server.groupManagement(
                    GroupManagementRequest.newAdd(node.client(), server.getId(), node.nextCall(), group, true)));
        } catch (IOException e) {
            // A full disk leaves a partly formatted directory, which Ratis would neither format again nor open.
            if (isNew && !hasDivision()) {
                disk.deleteTree(directory);
            }
            throw e;
        } finally {
            stateMachine.opened();
        }
    }

    private void require(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException("the Raft log of shard %s cannot be opened".formatted(shard), reply.getException());
        }
    }

    /**
     * Returns the peer id of the shard's leader, if known. If this replica is the leader, the result is empty until it
     * has applied all entries committed by earlier leaders.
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
     * Returns whether this replica has applied nearly all committed entries. Returns false for a follower that needs a
     * snapshot, because it receives no appends and so does not know the leader's commit index.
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

    public CommittedHistory history() {
        return node.log(shard).stateMachine().historyGuard().history();
    }

    /**
     * Has Ratis apply the entries that were committed before a restart, for which it would wait for a leader. Returns
     * false while some remain to be applied.
     */
    public boolean tryApplyHistory() throws IOException {
        if (!exists() || !isOpen()) {
            return true;
        }
        Division division = division();
        LogEnd end = history().end();
        if (division.getRaftLog().contains(TermIndex.valueOf(end.term(), end.index()))) {
            division.getRaftLog().updateCommitIndex(end.index(), end.term(), false);
        }
        return division.getInfo().getLastAppliedIndex() >= division.getRaftLog().getLastCommittedIndex();
    }

    /** The last entries that a replica has applied, knows to be committed, has fsynced and has accepted. */
    public record Progress(long appliedIndex, long commitIndex, long flushIndex, long lastIndex) {}

    public Progress progress() throws IOException {
        Division division = division();
        TermIndex last = lastEntry(division);
        return new Progress(
                division.getInfo().getLastAppliedIndex(),
                division.getRaftLog().getLastCommittedIndex(),
                division.getRaftLog().getFlushIndex(),
                last == null ? -1 : last.getIndex());
    }

    /** While set, fails the proposals for other nodes' leaders, which complete only when this replica applies them. */
    public void setLagging(boolean isLagging) {
        node.log(shard).sent().setLagging(isLagging);
    }

    /**
     * Returns the time since this follower last heard from its leader, or an effectively infinite duration if it is not
     * a follower.
     */
    public Duration sinceLeaderWasHeard() throws IOException {
        RoleInfoProto role = division().getInfo().getRoleInfoProto();
        return role.hasFollowerInfo()
                ? Duration.ofMillis(role.getFollowerInfo().getLeaderInfo().getLastRpcElapsedTimeMs())
                : ChronoUnit.FOREVER.getDuration();
    }

    /** @throws IOException if this node has no replica of the shard, or the replica's log is closed */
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
                matchIndexes(division));
    }

    /** Returns the followers that have not answered this leader for the given time. Empty unless this replica leads. */
    public Set<String> followersSilentFor(Duration time) throws IOException {
        return division().getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() > time.toMillis())
                .map(follower -> follower.getId().getId().toStringUtf8())
                .collect(Collectors.toSet());
    }

    private static Set<String> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toCollection(TreeSet::new));
    }

    private TermIndex lastEntry(Division division) throws IOException {
        try {
            return division.getRaftLog().getLastEntryTermIndex();
        } catch (IllegalStateException e) {
            throw new IOException("the Raft log of shard %s is closed on this node".formatted(shard), e);
        }
    }

    /** Returns the match index of each follower, or an empty map if this replica is not the leader. */
    static Map<String, Long> matchIndexes(Division division) {
        if (!division.getInfo().isLeader()) {
            return Map.of();
        }
        Map<String, Long> matching = new HashMap<>();
        // Ratis lists the followers and their match indexes in the same order.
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
