package io.mq.ejb.ratis;

import io.mq.core.command.LogPosition;
import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import io.mq.core.journal.Proposal;
import io.mq.core.journal.RaftLog.Replica;
import io.mq.ejb.ratisfixes.AppendsInTurn;
import io.mq.ejb.ratisfixes.Followed;
import io.mq.ejb.ratisfixes.LargeContents;
import io.mq.ejb.ratisfixes.Payloads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;

/** Hands what the engine has committed to a replica, and the replica's position to the engine. */
final class ReplicaStateMachine extends BaseStateMachine implements Followed, LargeContents.Owner, Payloads.Keeper {

    /**
     * What stays the same however often the log is opened.
     *
     * @param events is told what becomes of the log
     * @param sent what this node has proposed to leaders elsewhere
     * @param isAwaitedElsewhere whether somebody may wait at another node for what is committed
     * @param termsFile where the terms of the log's entries are kept
     * @param contents of the log's entries
     * @param checkpoint the position of the replica's newest checkpoint
     */
    record Surroundings(
            Replica replica,
            ShardEvents events,
            SentProposals sent,
            boolean isAwaitedElsewhere,
            Path termsFile,
            EntryContents contents,
            CheckpointPosition checkpoint) {}

    private static final Logger LOG = System.getLogger(ReplicaStateMachine.class.getName());

    private final Surroundings around;
    private final CheckpointPosition checkpoint;
    private final CheckpointTakeover takeover = new CheckpointTakeover();
    private final AppendsInTurn appends = new AppendsInTurn(this::appendsHaveEnded);

    /** Whether the engine has opened the log. */
    private volatile boolean isOpened;

    /** While this replica leads: each wakes what sends the log to one of the followers. */
    private final Set<Runnable> followers = new CopyOnWriteArraySet<>();

    /** Null until the engine opens the log, as is {@link #division}. */
    private volatile TermHistory terms;

    private volatile Division division;

    /** Whether this node itself ends the shard's log. */
    private volatile boolean isClosing;

    /** Whether the engine has ended the log because others do not count this replica as a voter. */
    private volatile boolean isOutvoted;

    /** Null while the engine appends what a leader sends. */
    private final AtomicReference<Throwable> appendsEnded = new AtomicReference<>();

    ReplicaStateMachine(Surroundings around) {
        this(around, CheckpointPosition.NONE);
        this.isOpened = true;
    }

    private ReplicaStateMachine(Surroundings around, TermIndex applied) {
        this.around = around;
        this.checkpoint = around.checkpoint;
        setLastAppliedTermIndex(applied);
    }

    /**
     * The state machine with which the engine opens the same log anew. To be called when the engine has closed the log. The new
     * one takes no requests before the log is {@linkplain #opened open}.
     */
    ReplicaStateMachine next() {
        return new ReplicaStateMachine(around, getLastAppliedTermIndex());
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, storage);
                            prepare(storage);
                            around.contents.large().keepFrom(EntryLimits.inFiles(server.getProperties()));
                        },
                        IOException.class);
    }

    /** The engine opens the log next. */
    private void prepare(RaftStorage storage) throws IOException {
        Disk disk = new NioDisk();
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        new LogFiles(disk).fitToCheckpoint(current, checkpoint.durable());
        TermIndex held = checkpoint.resumeAfter(getLastAppliedTermIndex());
        setLastAppliedTermIndex(held);
        terms = TermHistory.open(disk, around.termsFile);
        note(held.getTerm(), held.getIndex());
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return checkpoint;
    }

    @Override
    public DataApi data() {
        return around.contents;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        Message message = request.getMessage();
        ByteString content = message.getContent();
        TransactionContext.Builder transaction = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setStateMachineContext(message);
        if (Payloads.isWorthKeepingApart(content) && isKeepingPayloads()) {
            transaction.setLogData(Payloads.ballast(content)).setStateMachineData(content);
        } else {
            ByteString client = request.getClientId().toByteString();
            transaction.setLogData(around.contents.large().keepProposed(client, request.getCallId(), content));
        }
        return transaction.build();
    }

    @Override
    public boolean isKeepingPayloads() {
        return around.events.mayKeepPayloadsApart();
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        if (transaction.getStateMachineContext() instanceof AppendedMessage message) {
            message.appended();
        }
        // The engine holds the log's lock, and appends the entry next.
        around.contents
                .large()
                .appended(
                        transaction.getStateMachineLogEntry(),
                        () -> division().getRaftLog().getNextIndex());
        return transaction;
    }

    /**
     * {@inheritDoc}
     *
     * <p>A failure must be thrown: the engine goes on with the next entry where it finds one in the answer.
     */
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        LogPosition position = new LogPosition(entry.getTerm(), entry.getIndex());
        apply(position, transaction);
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        note(position.term(), position.index());
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private void apply(LogPosition position, TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        Optional<Proposal> own = transaction.getStateMachineContext() instanceof Proposed proposed
                ? Optional.of(proposed.proposal())
                : around.sent.take(entry.getStateMachineLogEntry());
        if (own.isPresent()) {
            around.replica.apply(position, own.get());
        } else {
            around.replica.apply(position, contentOf(entry));
        }
        if (around.isAwaitedElsewhere) {
            followers.forEach(Runnable::run);
        }
    }

    private ByteBuffer contentOf(LogEntryProto entry) {
        try {
            return proposalOf(around.contents.of(entry));
        } catch (IOException e) {
            around.replica.fail(e);
            throw new UncheckedIOException(e);
        }
    }

    /** The bytes that the journal has proposed, in its order. */
    static ByteBuffer proposalOf(ByteString content) {
        return content.asReadOnlyByteBuffer().slice().order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public LargeContents largeContents() {
        return around.contents.large();
    }

    /** Says that the log has not taken what was proposed. */
    void refused(ClientId client, long call) {
        try {
            around.contents.large().refused(client.toByteString(), call);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "A large entry that was refused stays on the disk until this node is restarted", e);
        }
    }

    /** Says that the engine has opened the log for which this is the {@link #next} one. */
    void opened() {
        isOpened = true;
    }

    @Override
    public boolean isTakingRequests() {
        return isOpened && !isClosing;
    }

    @Override
    public AppendsInTurn appends() {
        return appends;
    }

    private void appendsHaveEnded(Throwable why) {
        // The engine fails each later append too, and the first failure has told all there is to know.
        if (appendsEnded.compareAndSet(null, why)) {
            around.events.changed();
        }
    }

    /** Why the engine appends nothing more to this replica's log; empty while it does, or where the log is ending anyway. */
    Optional<Throwable> appendsEnded() {
        return isClosing ? Optional.empty() : Optional.ofNullable(appendsEnded.get());
    }

    /** Says that the log cannot be opened again. */
    void failed(Throwable cause) {
        around.replica.fail(cause);
    }

    EntryContents contents() {
        return around.contents;
    }

    CheckpointPosition checkpoint() {
        return checkpoint;
    }

    /** {@inheritDoc} The checkpoint exists already. Ratis calls this on the thread that applies, and then purges. */
    @Override
    public long takeSnapshot() {
        return checkpoint.takeSnapshot(getLastAppliedTermIndex().getIndex(), terms::termOf);
    }

    /** Says that the log ends because this node wants it to. */
    void closing() {
        isClosing = true;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        if (leader != null) {
            around.sent.leads(leader.toString());
        }
        around.events.changed();
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        note(term, index);
    }

    private void note(long term, long index) {
        try {
            if (index >= 0) {
                terms.note(term, index);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>A leader asks for the entry before its log's first, to compare it with the last of a follower that has everything
     * up to there. Its appender ends for good where it does not get exactly that one.
     */
    @Override
    public SnapshotInfo getLatestSnapshot() {
        Division log = division();
        SnapshotInfo latest = super.getLatestSnapshot();
        if (latest == null || log == null || !log.getInfo().isLeader()) {
            return latest;
        }
        long last = log.getRaftLog().getStartIndex() - 1;
        OptionalLong term = terms.termOf(last);
        return term.isEmpty() || last >= latest.getIndex()
                ? latest
                : CheckpointPosition.snapshot(TermIndex.valueOf(term.getAsLong(), last));
    }

    private Division division() {
        if (division == null) {
            try {
                RaftServer server = getServer().getNow(null);
                division = server == null ? null : server.getDivision(getGroupId());
            } catch (IOException | RuntimeException e) {
                // The log is being opened.
                return null;
            }
        }
        return division;
    }

    @Override
    public void following(Runnable wake) {
        followers.add(wake);
    }

    @Override
    public void followingEnds(Runnable wake) {
        followers.remove(wake);
    }

    @Override
    public void notifyLeaderReady() {
        around.events.changed();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        around.events.changed();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        around.events.changed();
    }

    /**
     * {@inheritDoc}
     *
     * <p>The engine asks again where this fails. It asks each new replica, needed or not, and takes null for no.
     */
    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstInLog) {
        if (firstInLog.getIndex() <= getLastAppliedTermIndex().getIndex() + 1) {
            return CompletableFuture.completedFuture(null);
        }
        String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
        around.sent.suspend();
        takeover.begin();
        return around.events
                .fetchSnapshot(leader, around.replica)
                .thenApply(this::fetched)
                .whenComplete((installed, failure) -> {
                    if (installed != null) {
                        takeover.inPlace();
                    } else {
                        takeover.end();
                    }
                    around.sent.resume();
                });
    }

    /**
     * @return null where the replica has got this far by its own log meanwhile. No checkpoint may hold those entries then, so
     *     Ratis must not purge them.
     */
    private TermIndex fetched(LogPosition position) {
        if (position.index() <= division().getRaftLog().getLastCommittedIndex()) {
            return null;
        }
        checkpoint.advance(position);
        note(position.term(), position.index());
        return TermIndex.valueOf(position.term(), position.index());
    }

    CheckpointTakeover takeover() {
        return takeover;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Where the engine closes this log alone, this replica stood for election, and the others have answered that it has no
     * vote. It may have been away while it was made an observer, or removed: the leader will tell it when its log is open again.
     */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean isAll) {
        isOutvoted = !isAll && !isClosing;
        around.events.changed();
        if (isAll && !isClosing) {
            around.replica.fail(new IOException("the engine has given up the shard's log; its messages say why"));
        }
    }

    boolean isOutvoted() {
        return isOutvoted;
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        around.replica.fail(cause);
    }

    /** Without the transition, the engine closes the shard when the leader has a checkpoint for it. */
    @Override
    public void pause() {
        takeover.end();
        // Ratis keeps a log that reaches beyond the snapshot even where the two differ. Reopening it deletes it.
        TermIndex installed = checkpoint.durable();
        TermIndex logged = division().getRaftLog().getTermIndex(installed.getIndex());
        if (logged != null && !logged.equals(installed)) {
            appendsHaveEnded(new IOException("the leader's checkpoint has replaced its entry " + logged));
        }
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() {
        setLastAppliedTermIndex(checkpoint.resumeAfter(CheckpointPosition.NONE));
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }
}
