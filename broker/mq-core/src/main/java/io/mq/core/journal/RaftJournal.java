package io.mq.core.journal;

import io.mq.core.command.Command;
import io.mq.core.command.LogPosition;
import io.mq.core.command.StateMachine;
import io.mq.core.error.BrokerException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The journal of a cluster node, backed by a Raft log. A command is durable once a majority of the voters have fsynced
 * it.
 *
 * <p>The proposer thread takes all queued commands, up to a size limit, and proposes them as one log entry. When the
 * limit on in-flight entries is reached, new commands accumulate for the next entry. Entries therefore grow under load,
 * but the proposer waits for more commands only during a {@linkplain #holdUntil hold}.
 *
 * <p>The Raft log's own thread applies committed entries in log order. Commands from the same node keep their
 * submission order. All commands in an entry share the entry's index.
 */
public final class RaftJournal extends QueuedJournal {

    private static final Logger LOG = System.getLogger(RaftJournal.class.getName());

    private final RaftJournalConfig config;
    private final JournalListener listener;
    private final PendingReceipts receipts;
    private final Semaphore inFlightPermits;
    private final Set<Proposal> inFlight = ConcurrentHashMap.newKeySet();
    private final AtomicLong bytesWritten = new AtomicLong();

    /** When the {@linkplain #commitWaitNanos wait for a commit} began, or 0 if there is none. */
    private final AtomicLong waitingSinceNanos = new AtomicLong();

    /** Held while the state machine is modified or viewed. */
    private final Object stateLock = new Object();

    /** The position of the last applied entry. Guarded by {@code stateLock}. */
    private LogPosition applied;

    /** Whether all applied batches have been written to their segments. Guarded by {@code stateLock}. */
    private boolean isRevealed = true;

    /** Set once, before the proposer thread starts. */
    private RaftLog log;

    private RaftJournal(
            RaftJournalConfig config,
            LogPosition applied,
            StateMachine stateMachine,
            JournalListener listener,
            ThreadFactory threads) {
        super(new WorkQueue(config.commandBytesMax(), config.queueBytesMax()), stateMachine, threads);
        this.config = config;
        this.applied = applied;
        this.listener = listener;
        this.receipts = PendingReceipts.of(stateMachine, applied.index(), config.queueBytesMax() / config.shards());
        this.inFlightPermits = new Semaphore(config.entriesInFlightMax());
    }

    /**
     * Opens the journal and its Raft log. Only entries after {@code applied} are applied to the state machine.
     *
     * @param applied the position of the last entry that the state machine already contains
     */
    public static RaftJournal open(
            RaftJournalConfig config,
            LogPosition applied,
            StateMachine stateMachine,
            JournalListener listener,
            RaftLog.Opener opener,
            ThreadFactory threads)
            throws IOException {
        RaftJournal journal = new RaftJournal(config, applied, stateMachine, listener, threads);
        journal.log = opener.open(journal.new Applier());
        journal.startThread();
        return journal;
    }

    // Methods that run on the proposer thread.

    @Override
    void processQueue() {
        while (true) {
            if (queue.peek() instanceof View<?> next) {
                queue.poll();
                view(next);
                continue;
            }
            inFlightPermits.acquireUninterruptibly();
            GroupCommit groupCommit = queue.pollInto(new GroupCommit(commandRoomBytes(), Integer.MAX_VALUE));
            if (!groupCommit.isEmpty()) {
                propose(groupCommit);
                continue;
            }
            inFlightPermits.release();
            if (queue.isClosedAndEmpty()) {
                awaitNoneInFlight();
                return;
            }
            if (isHealthy() && !isRevealed()) {
                queue.sleep(REVEAL_RETRY);
                retryReveal();
            } else {
                queue.sleep(null);
            }
        }
    }

    /** Leaves room for the receipts, or a steady load would fill every entry without them. */
    private int commandRoomBytes() {
        int largest = config.largestEntryBytes();
        return Math.min(config.entryBytesMax(), Math.max(largest / 2, largest - receipts.bytesMax()));
    }

    private void view(View<?> next) {
        awaitNoneInFlight();
        synchronized (stateLock) {
            next.run(applied);
        }
    }

    private void awaitNoneInFlight() {
        inFlightPermits.acquireUninterruptibly(config.entriesInFlightMax());
        inFlightPermits.release(config.entriesInFlightMax());
    }

    /**
     * Proposes a group of commands as one entry. The caller must hold a permit of {@link #inFlightPermits}. The permit is
     * released when the proposal completes, whatever the outcome.
     */
    private void propose(GroupCommit groupCommit) {
        Throwable failure = queue.failure();
        if (failure != null) {
            queue.releaseCapacity(groupCommit);
            inFlightPermits.release();
            groupCommit.refuse(JournalErrors.failed(failure));
            return;
        }
        int roomBytes = config.largestEntryBytes() - groupCommit.blockBytes();
        groupCommit.carry(PendingReceipts.encode(receipts.unsent(), roomBytes));
        receipts.sent(groupCommit.receipts());
        Proposal[] self = new Proposal[1];
        Runnable onSettled = () -> {
            receipts.resendIfLost(groupCommit.receipts());
            inFlight.remove(self[0]);
            queue.releaseCapacity(groupCommit);
        };
        // Release the in-flight permit only after the commands' futures have completed, so that awaitNoneInFlight()
        // cannot return while a caller is still waiting for its result.
        Proposal proposal = new Proposal(groupCommit, onSettled, inFlightPermits::release);
        self[0] = proposal;
        inFlight.add(proposal);
        waitingSinceNanos.compareAndSet(0, System.nanoTime());
        log.propose(proposal);
        if (!isHealthy()) {
            // The journal has failed concurrently. stop() fails all proposals in inFlight, but it may have run before
            // this proposal was added, so fail the proposal here as well.
            proposal.failWithUnknownOutcome(queue.failure());
        }
    }

    private boolean isRevealed() {
        synchronized (stateLock) {
            return isRevealed;
        }
    }

    private void retryReveal() {
        synchronized (stateLock) {
            try {
                reveal();
            } catch (RuntimeException | Error e) {
                stop(e);
            }
        }
    }

    /** Makes applied batches visible to readers. The caller must hold {@code stateLock}. */
    private void reveal() {
        boolean wasRevealed = isRevealed;
        isRevealed = stateMachine.reveal();
        if (wasRevealed && !isRevealed) {
            // The disk is full. Queue a no-op to wake the proposer thread, which retries the write.
            var _ = queue.view(position -> position);
        }
    }

    // Code that runs on the Raft log's apply thread.

    private final class Applier implements RaftLog.Replica {

        @Override
        public void apply(LogPosition position, ByteBuffer entry) {
            applyToState(position, entry, () -> {
                JournalBlock block = JournalBlock.parse(copyOf(entry), 0);
                if (block == null) {
                    throw new IllegalStateException(
                            "entry %d of the log is damaged: its checksum does not match".formatted(position.index()));
                }
                block.forEachCommand((command, number) -> applyIgnoringResult(position, command));
                listener.entryApplied(Math.toIntExact(block.nextIndex() - block.firstIndex()), entry.remaining());
                return List.of();
            });
            restartCommitWait();
        }

        /** Clears the time first, so that a concurrent proposal is either seen here or starts the wait itself. */
        private void restartCommitWait() {
            waitingSinceNanos.set(0);
            if (!inFlight.isEmpty()) {
                waitingSinceNanos.set(System.nanoTime());
            }
        }

        /**
         * Copies an entry. A copy is needed because the state machine retains and modifies the bytes that it applies,
         * while the Raft log may still be sending the original to other nodes.
         */
        private static ByteBuffer copyOf(ByteBuffer entry) {
            return ByteBuffer.allocate(entry.remaining())
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(entry.duplicate())
                    .flip();
        }

        private void applyIgnoringResult(LogPosition position, Command<?> command) {
            try {
                stateMachine.apply(position.index(), command);
            } catch (BrokerException refused) {
                // Ignored here: the node that proposed the command reports the error to the client.
            }
        }

        @Override
        public void apply(LogPosition position, Proposal own) {
            List<Runnable> completions;
            try {
                completions = applyToState(position, own.entry(), () -> own.apply(stateMachine, position.index()));
            } catch (RuntimeException | Error e) {
                own.failWithUnknownOutcome(e);
                throw e;
            }
            if (completions.isEmpty()) {
                own.failWithUnknownOutcome(
                        new IllegalStateException("an installed snapshot already contains the entry"));
            } else {
                listener.entryApplied(own.commands(), own.size());
                listener.entryCommitted(own.ageNanos());
                queue.committedIn(own.ageNanos());
            }
            own.complete(() -> completions.forEach(Runnable::run));
            restartCommitWait();
        }

        private List<Runnable> applyToState(
                LogPosition position, ByteBuffer entry, Supplier<List<Runnable>> application) {
            synchronized (stateLock) {
                requireHealthy();
                if (position.index() <= applied.index()) {
                    // A snapshot that was installed in the meantime already includes this entry.
                    return List.of();
                }
                try {
                    List<Runnable> completions = application.get();
                    stateMachine.entryApplied(position.index(), JournalBlock.crc(entry));
                    receipts.recorded(JournalBlock.receiptsOf(entry));
                    receipts.applied(position.index());
                    applied = position;
                    bytesWritten.addAndGet(entry.remaining());
                    reveal();
                    stateMachine.betweenEntries(position);
                    return completions;
                } catch (RuntimeException | Error e) {
                    stop(e);
                    throw e;
                }
            }
        }

        private void requireHealthy() {
            if (!isHealthy()) {
                throw new IllegalStateException(
                        "no more entries are applied after an earlier failure", queue.failure());
            }
        }

        @Override
        public LogPosition install(LogPosition position, RaftLog.Change change) throws IOException {
            synchronized (stateLock) {
                requireHealthy();
                if (position.index() <= applied.index()) {
                    return applied;
                }
                if (queue.isDraining()) {
                    // A fetch can outlast the final checkpoint, after which the shard's files and store are closed.
                    throw new IOException("this node is stopping");
                }
                try {
                    change.run();
                } catch (IOException | RuntimeException | Error e) {
                    stop(e);
                    throw e;
                }
                receipts.restartAfter(position.index());
                applied = position;
                isRevealed = true;
            }
            // The snapshot may already contain the commands of in-flight proposals. This node would never apply those
            // commands, so their futures would never complete. Fail all in-flight proposals with an unknown outcome.
            inFlight.forEach(
                    proposal -> proposal.failWithUnknownOutcome(new IllegalStateException("a snapshot was installed")));
            return position;
        }

        @Override
        public void fail(Throwable cause) {
            stop(cause);
        }
    }

    // Methods that any thread may call.

    /**
     * Fails the journal and leaves the Raft quorum. In-flight commands fail with {@code OUTCOME_UNKNOWN}, because the
     * other nodes may still commit them.
     */
    @Override
    void stop(Throwable cause) {
        if (isHealthy()) {
            // Log only the first failure, since later failures are its consequences.
            LOG.log(Level.ERROR, "The journal has failed and this node leaves its quorum until mq is restarted", cause);
            queue.fail(cause);
        }
        log.leave();
        inFlight.forEach(proposal -> proposal.failWithUnknownOutcome(cause));
    }

    @Override
    public void release(LogPosition through) {
        log.release(through);
    }

    @Override
    public long bytesWritten() {
        return bytesWritten.get();
    }

    @Override
    public long commitWaitNanos() {
        long since = waitingSinceNanos.get();
        return since == 0 ? 0 : System.nanoTime() - since;
    }

    @Override
    public void close() throws IOException {
        try {
            closeQueue();
        } finally {
            log.close();
        }
    }
}
