package io.mq.ejb.ratis;

import io.mq.core.command.LogPosition;
import io.mq.core.error.Deadlines;
import io.mq.core.error.Failures;
import io.mq.core.journal.Proposal;
import io.mq.core.journal.RaftLog;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;

/** One shard's log, as a division of the node's Ratis server. */
final class RatisLog implements RaftLog {

    /** How long proposals wait for a leader: about as long as an election takes. Then their callers are told. */
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(2);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(5);

    /** The snapshot only waits for the entries that are being applied. */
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

    /** Since when there has been no leader; 0 while there is one. Confined to the proposing thread. */
    private long leaderlessNanos;

    private volatile boolean isClosing;
    private volatile boolean isReopening;

    /**
     * @param sent keeps what this log has proposed to leaders on other nodes
     * @param route to these; empty where this log proposes to its own node alone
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
    }

    ReplicaStateMachine stateMachine() {
        return stateMachine;
    }

    /** Says that the engine is about to close this log, and will open it again. */
    void reopening() {
        stateMachine.closing();
        isReopening = true;
    }

    /** The state machine with which the engine opens this log. */
    ReplicaStateMachine opening() {
        if (isReopening) {
            stateMachine = stateMachine.next();
        }
        return stateMachine;
    }

    /** Says that the engine has opened this log again. */
    void reopened() {
        isReopening = false;
        stateMachine.opened();
    }

    @Override
    public void propose(Proposal proposal) {
        Proposed proposed = new Proposed(proposal);
        if (!node.isStarted()) {
            proposed.end(ProposalOutcome.NOT_READY, null);
            return;
        }
        Optional<String> other = route.filter(to -> to.carries(proposal))
                .flatMap(this::leader)
                .filter(leader -> !leader.equals(node.self().getId().toString()));
        if (other.isPresent()) {
            proposeTo(other.get(), proposed, calls.getAndIncrement());
        } else {
            proposeHere(proposed);
        }
    }

    /** The shard's leader. While there is none, proposals wait, but all together no longer than an election takes. */
    private Optional<String> leader(ProposalRoute to) {
        Optional<String> leader = to.leader();
        while (leader.isEmpty() && !isClosing) {
            long now = System.nanoTime();
            if (leaderlessNanos == 0) {
                leaderlessNanos = now;
            } else if (now - leaderlessNanos > LEADERLESS_MAX.toNanos()) {
                return leader;
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
            leader = to.leader();
        }
        leaderlessNanos = 0;
        return leader;
    }

    private void proposeTo(String leader, Proposed proposed, long call) {
        if (!sent.put(call, proposed, leader)) {
            return;
        }
        ByteBuffer entry = proposed.proposal().entry();
        var unused = route.orElseThrow()
                .propose(leader, ForeignProposal.encode(shard, self, call, entry))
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

    private void proposeHere(Proposed proposed) {
        var unused = node.submit(shard, self, calls.getAndIncrement(), proposed)
                .whenComplete((reply, thrown) -> proposed.end(reply, thrown));
    }

    /** {@inheritDoc} Asks Ratis for a snapshot, after which Ratis purges the log. */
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
            checkpoint.retainAfter(retention.release(
                    through.index(), ShardReplica.matching(division), bytesIn(current) + contents.bytes()));
            long last = division.getRaftLog().getNextIndex() - 1;
            // Ratis refuses while the log opens or closes, or a snapshot is installed. The next checkpoint asks again.
            var unused = server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                            node.client(), server.getId(), node.group(shard), node.nextCall(), SNAPSHOT_MILLIS_MAX, 1))
                    .thenCompose(reply -> contents.forget(current.toPath(), through.index() + 1, last));
        } catch (IOException | IllegalStateException e) {
            LOG.log(Level.DEBUG, "The log is not open", e);
        }
    }

    /** What the engine's files have on the disk; one that is deleted meanwhile counts as none. */
    private static long bytesIn(File current) {
        File[] files = current.listFiles();
        return files == null ? 0 : Arrays.stream(files).mapToLong(File::length).sum();
    }

    @Override
    public void leave() {
        closing();
        // Closing waits for the engine's threads, of which the caller may be one.
        Thread closing = new Thread(this::closeDivision, "mq-leave-" + shard);
        closing.setDaemon(true);
        closing.start();
    }

    @Override
    public void close() throws IOException {
        closing();
        Deadlines.run("closing the Raft log of shard " + shard, RatisNode.CLOSE_TIMEOUT, this::closeDivision);
        stateMachine.contents().close();
    }

    /** Says that nothing opens this log again. */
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
            LOG.log(Level.DEBUG, "The log was closed before", e);
            return;
        }
        division.close();
    }
}
