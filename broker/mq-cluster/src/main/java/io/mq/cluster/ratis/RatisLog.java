package io.mq.cluster.ratis;

import io.mq.cluster.ratis.AbsentReplicas.LogSize;
import io.mq.cluster.ratisfixes.FailedApplyThreads;
import io.mq.core.command.LogPosition;
import io.mq.core.error.Deadlines;
import io.mq.core.error.Failures;
import io.mq.core.journal.CatchUpLimits;
import io.mq.core.journal.Proposal;
import io.mq.core.journal.RaftLog;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.LifeCycle;

/** One shard's Raft log, implemented by a division (Raft group member) of the node's Ratis server. */
final class RatisLog implements RaftLog {

    /** How long proposals wait for a leader before they are rejected. This is long enough for an election. */
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /**
     * The timeout for asking Ratis to take a snapshot. Ratis writes no snapshot data, so the request only waits for the
     * entries that are currently being applied.
     */
    private static final long SNAPSHOT_MILLIS_MAX = 30_000;

    private static final Logger LOG = System.getLogger(RatisLog.class.getName());

    private final RatisNode node;
    private final String shard;
    private volatile ReplicaStateMachine stateMachine;
    private final Optional<ProposalRoute> route;
    private final ClientId self;
    private final SentProposals sent;
    private final AtomicLong calls = new AtomicLong();
    private final LogRetention retention = new LogRetention();
    private final AbsentReplicas absent;

    /**
     * When a proposal first found the shard without a leader, or 0 while there is a leader. Confined to the proposing
     * thread.
     */
    private long leaderlessNanos;

    private volatile boolean isClosing;
    private volatile boolean isReopening;

    /**
     * @param sent tracks the proposals that were forwarded to leaders on other nodes
     * @param route the route to those leaders; empty if proposals are only submitted locally
     */
    RatisLog(
            RatisNode node,
            String shard,
            ReplicaStateMachine stateMachine,
            SentProposals sent,
            Optional<ProposalRoute> route) {
        this.node = node;
        this.shard = shard;
        this.stateMachine = stateMachine;
        this.self = sent.self();
        this.sent = sent;
        this.route = route;
        this.absent = new AbsentReplicas(shard, System::nanoTime);
    }

    ReplicaStateMachine stateMachine() {
        return stateMachine;
    }

    SentProposals sent() {
        return sent;
    }

    /** Records that Ratis is about to close this log and then reopen it. */
    void reopening() {
        stateMachine.closing();
        isReopening = true;
    }

    /**
     * Returns the state machine that Ratis should use for this log. Creates a new state machine if the log is being
     * reopened.
     */
    ReplicaStateMachine opening() {
        if (isReopening) {
            stateMachine = stateMachine.next();
        }
        return stateMachine;
    }

    /** Returns whether reopening has begun and not succeeded. Ratis may not know the log meanwhile. */
    boolean isReopening() {
        return isReopening;
    }

    /** Prepares this log for a new Ratis server. It rejects requests until {@link #reopened}. */
    void renew() throws IOException {
        if (isClosing) {
            throw new IOException("the Raft log of shard %s was closed for good; restart this node".formatted(shard));
        }
        isReopening = false;
        stateMachine = stateMachine.next();
    }

    /** Records that Ratis has reopened this log. */
    void reopened() {
        isReopening = false;
        stateMachine.opened();
    }

    @Override
    public void propose(Proposal proposal) {
        ProposalMessage proposed = new ProposalMessage(proposal);
        if (!node.isStarted()) {
            proposed.end(ProposalOutcome.NOT_READY, null);
            return;
        }
        Optional<String> other = route.filter(to -> to.forwards(proposal))
                .flatMap(this::leader)
                .filter(leader -> !leader.equals(node.self().getId().toString()));
        if (other.isPresent()) {
            proposeTo(other.get(), proposed, calls.getAndIncrement());
        } else {
            proposeLocally(proposed);
        }
    }

    /**
     * Returns the shard's leader, waiting for an election if necessary. Returns empty once the shard has been without a
     * leader for {@link #LEADERLESS_MAX}. All proposals share that deadline, so later proposals do not wait again.
     */
    private Optional<String> leader(ProposalRoute to) {
        Optional<String> leader = to.leader();
        while (leader.isEmpty() && !isClosing) {
            long now = System.nanoTime();
            if (leaderlessNanos == 0) {
                leaderlessNanos = now;
            } else if (now - leaderlessNanos
                    > node.electionTimeout().extend(LEADERLESS_MAX).toNanos()) {
                return leader;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            leader = to.leader();
        }
        leaderlessNanos = 0;
        return leader;
    }

    private void proposeTo(String leader, ProposalMessage proposed, long call) {
        if (!sent.put(call, proposed, leader)) {
            return;
        }
        ByteBuffer entry = proposed.proposal().entry();
        var _ = route.orElseThrow()
                .propose(leader, ForwardedProposal.encode(shard, self, call, entry))
                .whenComplete((answer, failure) -> answered(call, answer, failure));
    }

    private void answered(long call, byte[] answer, Throwable failure) {
        try {
            if (failure == null) {
                sent.end(call, ProposalOutcome.decode(answer), null);
            } else {
                sent.end(call, ProposalOutcome.UNKNOWN, Failures.cause(failure));
            }
        } catch (IOException e) {
            sent.end(call, ProposalOutcome.UNKNOWN, e);
        }
    }

    private void proposeLocally(ProposalMessage proposed) {
        var _ = node.submit(shard, self, calls.getAndIncrement(), proposed)
                .whenComplete((reply, thrown) -> proposed.end(reply, thrown));
    }

    /** {@inheritDoc} Requests a Ratis snapshot, after which Ratis purges the log. */
    @Override
    public void release(LogPosition through) {
        CheckpointPosition checkpoint = stateMachine.checkpoint();
        checkpoint.advance(through);
        if (!node.isStarted()) {
            return;
        }
        try {
            RaftServer server = node.server();
            Division division = server.getDivision(node.group(shard));
            File current = division.getRaftStorage().getStorageDir().getCurrentDir();
            EntryContents contents = stateMachine.contents();
            long first = division.getRaftLog().getStartIndex();
            long last = division.getRaftLog().getNextIndex() - 1;
            LogSize size = new LogSize(first < 0 ? 0 : last - first + 1, bytesIn(current), contents.bytes());
            CatchUpLimits limits = stateMachine.events().catchUpLimits(current.getUsableSpace());
            checkpoint.retainAfter(Math.min(
                    retention.release(through.index(), ShardReplica.matchIndexes(division), size.bytes()),
                    absent.release(through.index(), commitIndexes(division), size, limits)));
            purgeKeptBeforeOpening(division, checkpoint.purgeableIndex());
            // Ratis rejects this request while the log is opening or closing, or a snapshot is being installed. A
            // rejection can be ignored, because the next checkpoint sends the request again.
            var _ = server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                            node.client(), server.getId(), node.group(shard), node.nextCall(), SNAPSHOT_MILLIS_MAX, 1))
                    .thenCompose(reply -> contents.releasePurged(current.toPath(), through.index() + 1, last));
        } catch (IOException | IllegalStateException e) {
            LOG.log(Level.DEBUG, "The Raft log is not open", e);
        }
    }

    /**
     * Purges entries up to the checkpoint from which Ratis opened the log. Ratis itself purges only after a newer
     * snapshot, which an idle follower never takes.
     */
    private static void purgeKeptBeforeOpening(Division division, long index) {
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING) {
            var _ = division.getRaftLog()
                    .purge(Math.min(index, division.getInfo().getLastAppliedIndex()));
        }
    }

    /** Returns the other replicas' commit indexes, which a leader sends with every append, or -1 where unknown. */
    private static Map<String, Long> commitIndexes(Division division) {
        Map<String, Long> indexes = new HashMap<>();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            division.getRaftConf()
                    .getAllPeers(role)
                    .forEach(peer -> indexes.put(peer.getId().toString(), -1L));
        }
        division.getCommitInfos()
                .forEach(info -> indexes.put(info.getServer().getId().toStringUtf8(), info.getCommitIndex()));
        indexes.remove(division.getId().toString());
        return indexes;
    }

    /** Returns the total size of the Ratis files. A file that is deleted concurrently counts as 0. */
    private static long bytesIn(File current) {
        File[] files = current.listFiles();
        return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    }

    @Override
    public void leave() {
        closing();
        // Close on a new thread, because closing waits for the Ratis threads and the caller may be one of them.
        Thread.ofPlatform().name("mq-leave-" + shard).daemon().start(this::closeDivision);
    }

    @Override
    public void close() throws IOException {
        closing();
        suspend();
        stateMachine.contents().close();
    }

    /** Closes the log in Ratis, but allows it to be reopened. */
    void suspend() throws IOException {
        Deadlines.run("closing the Raft log of shard " + shard, RatisNode.CLOSE_TIMEOUT, this::closeDivision);
    }

    /** Marks the log as closing, after which it is never reopened. */
    private void closing() {
        isClosing = true;
        stateMachine.closing();
    }

    private void closeDivision() {
        if (!node.isStarted()) {
            return;
        }
        Division division;
        try {
            division = node.server().getDivision(node.group(shard));
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "The Raft log was already closed", e);
            return;
        }
        FailedApplyThreads.watch(node.server(), node.group(shard));
        division.close();
    }
}
