package io.mq.cluster.ratisfixes;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.util.ConcurrentUtils;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Orders the requests that one follower's Raft log receives. Ratis validates an append under its lock, but adds the
 * entries to the log after releasing it, and writes them later still. It can acknowledge an entry before
 * its fsync: if the log already has the entry, or if the entry replaces others. This class therefore enforces these rules (docs/decisions/ratis-workarounds.md):
 *
 * <ul>
 *   <li>Appends reach Ratis in arrival order. An append waits for unfinished appends that overlap it or belong to
 *     another term.
 *   <li>A reply waits for the fsync of its entries. After a failed append, all others fail too.
 *   <li>A request without entries does not advance the commit index while an append is unfinished.
 *   <li>Votes and elections wait while entries are being added to the log.
 *   <li>A snapshot's configuration is adopted only while no configuration entry can be applied.
 *   <li>Appends wait while many committed entries are unapplied, because Ratis keeps those entries in memory.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class AppendSequencer {

    /**
     * The maximum number of appends that are waiting or being written. A leader normally has two outstanding appends,
     * but sends more after each timeout. Without a limit, they would fill the heap of a follower that is stuck.
     */
    static final int UNFINISHED_MAX = 6;

    /** After this many appends in a row were refused, which takes seconds, the unfinished ones may never finish. */
    static final int REFUSALS_MAX = 100;

    private static final long POLL_MILLIS = 5;

    /**
     * How long a vote or install-snapshot request waits for earlier appends. Waiting longer is pointless, because its
     * sender retries, and a candidate may have won without this replica's vote.
     */
    private static final long REQUEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Runs delayed retries on dedicated threads. They must not run on the common pool, because a retry may block
     * inside Ratis. Idle threads end after a second, because nothing stops this executor.
     */
    private static final Executor RETRY_EXECUTOR = CompletableFuture.delayedExecutor(
            POLL_MILLIS,
            TimeUnit.MILLISECONDS,
            new ThreadPoolExecutor(
                    0,
                    Integer.MAX_VALUE,
                    1,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    ConcurrentUtils.newThreadFactory("mq-appends")));

    private final Consumer<Throwable> onAppendFailure;

    /** The unanswered heartbeats that may advance the commit index, which Ratis does on another thread. */
    private final AtomicInteger committingHeartbeats = new AtomicInteger();

    /** Null until an append has failed. Set before that append stops holding back the others. */
    private volatile IOException logFailure;

    /** Held while Ratis validates a request and adds its entries to the log, but not while it writes them. Guards the fields below. */
    private final Lock validationLock = new ReentrantLock();

    private final Condition appendFinished = validationLock.newCondition();
    private final Queue<Append> waiting = new ArrayDeque<>();

    /** The appends that were passed to Ratis and have no reply yet. */
    private final List<Append> accepted = new ArrayList<>();

    private final UnappliedEntries unapplied = new UnappliedEntries();
    private boolean isRetryScheduled;
    private int refusals;

    /** The limit on unapplied bytes, or 0 until the first append reads it from the Ratis configuration. */
    private long unappliedBytesMax;

    private record Append(
            RaftServer server,
            Division replica,
            AppendEntriesRequestProto request,
            CompletableFuture<AppendEntriesReplyProto> reply) {

        long firstIndex() {
            return request.getEntries(0).getIndex();
        }

        TermIndex last() {
            return TermIndex.valueOf(request.getEntries(request.getEntriesCount() - 1));
        }

        boolean conflictsWith(Append other) {
            return request.getLeaderTerm() != other.request.getLeaderTerm()
                    || (firstIndex() <= other.last().getIndex() && other.firstIndex() <= last().getIndex());
        }
    }

    /** @param onAppendFailure called when Ratis can append no more entries until the log is reopened */
    public AppendSequencer(Consumer<Throwable> onAppendFailure) {
        this.onAppendFailure = onAppendFailure;
    }

    /** @throws IOException if too many appends are unfinished; the leader then resends the request */
    CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer server, Division replica, AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return heartbeat(server, request);
        }
        Append append = new Append(server, replica, committingOnlyItsEntries(request), new CompletableFuture<>());
        validationLock.lock();
        try {
            if (waiting.size() + accepted.size() >= UNFINISHED_MAX) {
                if (++refusals % REFUSALS_MAX == 0 && isIdle(replica)) {
                    onAppendFailure.accept(new IOException("%d accepted and %d waiting appends did not finish"
                            .formatted(accepted.size(), waiting.size())));
                }
                throw new IOException("this replica has yet to write %d earlier appends".formatted(UNFINISHED_MAX));
            }
            refusals = 0;
            waiting.add(append);
        } finally {
            validationLock.unlock();
        }
        submitWaiting();
        return append.reply;
    }

    /** Returns whether the replica has nothing to fsync or to apply, so that no slow disk explains a delay. */
    private static boolean isIdle(Division replica) {
        RaftLog log = replica.getRaftLog();
        return log.getFlushIndex() >= log.getNextIndex() - 1
                && replica.getInfo().getLastAppliedIndex() >= log.getLastCommittedIndex();
    }

    /**
     * Caps the request's commit index at the index of the request's last entry, if the request has no
     * {@code previousLog} (Raft's prevLogIndex). For such a request, Ratis would otherwise commit one index too many,
     * and the follower's log may still hold an obsolete entry at that index.
     */
    private static AppendEntriesRequestProto committingOnlyItsEntries(AppendEntriesRequestProto request) {
        long last = request.getEntries(request.getEntriesCount() - 1).getIndex();
        return request.hasPreviousLog() || request.getLeaderCommit() <= last
                ? request
                : request.toBuilder().setLeaderCommit(last).build();
    }

    /**
     * Passes a heartbeat to Ratis without queuing it, because a leader steps down if its heartbeats go unanswered.
     *
     * <p>While an append is unfinished, the commit index is removed from the heartbeat. Suppose that Ratis has accepted
     * a new entry 7, but the disk still holds an obsolete entry 7 from an earlier term. Ratis would validate the
     * heartbeat against the new entry, and then commit the obsolete entry.
     */
    private CompletableFuture<AppendEntriesReplyProto> heartbeat(RaftServer server, AppendEntriesRequestProto request)
            throws IOException {
        if (validationLock.tryLock()) {
            try {
                if (accepted.isEmpty()) {
                    CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(request);
                    committingHeartbeats.incrementAndGet();
                    var _ = reply.whenComplete((done, failure) -> committingHeartbeats.decrementAndGet());
                    return reply;
                }
            } finally {
                validationLock.unlock();
            }
        }
        return server.appendEntriesAsync(
                request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build());
    }

    /**
     * Waits until all accepted entries are in the log, and then runs {@code decision}, which casts a vote or starts an
     * election. Otherwise this replica could acknowledge an entry to the old leader after voting for a candidate that
     * lacks the entry.
     *
     * @throws IOException if the accepted entries do not reach the log in time
     */
    <T> T whenLogIsComplete(CheckedSupplier<T, IOException> decision) throws IOException {
        return when(() -> true, "this replica takes no part in an election while it appends to its log", decision);
    }

    /**
     * Runs {@code action} while the apply thread cannot reach a configuration entry: either all of them are applied, or
     * all committed entries are applied and no request can commit another.
     *
     * @throws IOException if the replica does not get there in time
     */
    <T> T whenNoConfigurationCanBeApplied(Division replica, CheckedSupplier<T, IOException> action) throws IOException {
        return when(
                () -> {
                    long applied = replica.getInfo().getLastAppliedIndex();
                    return applied >= replica.getRaftConf().getLogEntryIndex()
                            || (accepted.isEmpty()
                                    && committingHeartbeats.get() == 0
                                    && applied >= replica.getRaftLog().getLastCommittedIndex());
                },
                "this replica installs no snapshot while it applies earlier entries",
                action);
    }

    private <T> T when(BooleanSupplier condition, String refusal, CheckedSupplier<T, IOException> action)
            throws IOException {
        long start = System.nanoTime();
        try {
            // An append may hold the lock for long, if a reader of the log waits for the disk.
            if (!validationLock.tryLock(REQUEST_WAIT_NANOS, TimeUnit.NANOSECONDS)) {
                throw new IOException(refusal);
            }
            try {
                while (!condition.getAsBoolean()) {
                    if (System.nanoTime() - start > REQUEST_WAIT_NANOS) {
                        throw new IOException(refusal);
                    }
                    var _ = appendFinished.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
                }
                return action.get();
            } finally {
                validationLock.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while a request waited for appends");
        }
    }

    /**
     * Fails all unfinished appends. Ratis drops its write queue when it installs a snapshot or closes the log, and
     * never replies to the dropped appends.
     */
    public void failUnfinished(String cause) {
        List<Append> dropped = new ArrayList<>();
        validationLock.lock();
        try {
            dropped.addAll(accepted);
            dropped.addAll(waiting);
            accepted.clear();
            waiting.clear();
        } finally {
            validationLock.unlock();
        }
        if (!dropped.isEmpty()) {
            IOException why = new IOException(cause);
            dropped.forEach(each -> each.reply.completeExceptionally(why));
            onAppendFailure.accept(why);
        }
    }

    private void submitWaiting() {
        while (true) {
            Append next;
            CompletableFuture<AppendEntriesReplyProto> answer;
            validationLock.lock();
            try {
                next = waiting.peek();
                if (next == null || accepted.stream().anyMatch(next::conflictsWith)) {
                    return;
                }
                if (!isClosed(next.replica) && !hasCapacity(next)) {
                    scheduleRetry();
                    return;
                }
                // An exception after the append is accepted would leave it unfinished, and block all later ones.
                // getSerializedSize can throw if it loads a class while Payara closes the application's jars.
                unapplied.recordAppend(next.firstIndex(), next.last().getIndex(), next.request.getSerializedSize());
                accepted.add(waiting.remove());
                answer = logFailure == null ? submitToRatis(next) : CompletableFuture.failedFuture(logFailure);
            } finally {
                validationLock.unlock();
            }
            finishWhenAnswered(next, answer);
        }
    }

    /**
     * Returns whether the append may proceed under the limit on unapplied bytes. The limit is ignored once all
     * committed entries are applied. The remaining entries are then uncommitted, and this very append may be needed to
     * commit them.
     */
    private boolean hasCapacity(Append next) {
        long applied = next.replica.getInfo().getLastAppliedIndex();
        return unapplied.bytesAfter(applied) <= unappliedBytesMax(next.server)
                || applied >= next.replica.getRaftLog().getLastCommittedIndex();
    }

    private static boolean isClosed(Division replica) {
        return replica.getInfo().getLifeCycleState().isClosingOrClosed();
    }

    /** Returns the limit on unapplied bytes, which equals the size of Ratis's segment cache. */
    private long unappliedBytesMax(RaftServer server) {
        if (unappliedBytesMax == 0) {
            unappliedBytesMax = Log.segmentCacheSizeMax(server.getProperties()).getSize();
        }
        return unappliedBytesMax;
    }

    private void scheduleRetry() {
        if (isRetryScheduled) {
            return;
        }
        isRetryScheduled = true;
        RETRY_EXECUTOR.execute(() -> {
            validationLock.lock();
            try {
                isRetryScheduled = false;
            } finally {
                validationLock.unlock();
            }
            submitWaiting();
        });
    }

    private static CompletableFuture<AppendEntriesReplyProto> submitToRatis(Append append) {
        try {
            return append.server.appendEntriesAsync(append.request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void finishWhenAnswered(Append append, CompletableFuture<AppendEntriesReplyProto> answer) {
        boolean hasFailedAtOnce = answer.isCompletedExceptionally();
        var _ = answer.whenComplete((reply, failure) -> {
            if (failure == null) {
                replyWhenFlushed(append, reply);
                return;
            }
            Throwable cause = JavaUtils.unwrapCompletionException(failure);
            // Ratis refuses a request with an IOException, before it changes anything. After any other failure, its log
            // may be in any state, and its writer may report success for entries that it skips.
            boolean isRefused = hasFailedAtOnce && Throwables.getRootCause(cause) instanceof IOException;
            if (!isRefused) {
                logFailure = new IOException("an earlier append has failed", cause);
                onAppendFailure.accept(cause);
            }
            finish(append, () -> append.reply.completeExceptionally(failure));
        });
    }

    private void replyWhenFlushed(Append append, AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendResult.SUCCESS
                || append.replica.getRaftLog().getFlushIndex() >= append.last().getIndex()) {
            finish(append, () -> append.reply.complete(reply));
        } else if (append.reply.isDone() || logFailure != null || isClosed(append.replica)) {
            finish(append, () -> append.reply.completeExceptionally(new IOException("the entries were not fsynced")));
        } else {
            RETRY_EXECUTOR.execute(() -> replyWhenFlushed(append, reply));
        }
    }

    private void finish(Append append, Runnable reply) {
        // Remove the append before replying. Otherwise the leader's next heartbeat could find the append still
        // unfinished, and its commit index would be ignored.
        boolean isAwaited = remove(append);
        reply.run();
        if (isAwaited) {
            submitWaiting();
        }
    }

    /** Removes a finished append, and returns whether other appends are waiting. */
    @SuppressWarnings("ReferenceEquality") // equals() would compare every byte of the requests.
    private boolean remove(Append finished) {
        validationLock.lock();
        try {
            accepted.removeIf(each -> each == finished);
            appendFinished.signalAll();
            return !waiting.isEmpty();
        } finally {
            validationLock.unlock();
        }
    }
}
