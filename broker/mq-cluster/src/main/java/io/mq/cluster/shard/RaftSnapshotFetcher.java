package io.mq.cluster.shard;

import io.mq.cluster.logging.RoutineMessages;
import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.Peers;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.checkpoint.IncomingRaftSnapshot;
import io.mq.core.checkpoint.IncomingRaftSnapshot.Sender;
import io.mq.core.checkpoint.SnapshotPiece;
import io.mq.core.command.LogPosition;
import io.mq.core.file.CorruptFileException;
import io.mq.core.journal.RaftLog.Replica;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.storage.SegmentFile;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Fetches a snapshot of a shard from another node, and replaces the local data with it. Holds only one response in
 * memory at a time. The transfer rate is limited to protect the network and the sender's disk.
 */
public final class RaftSnapshotFetcher {

    private static final Logger LOG = System.getLogger(RaftSnapshotFetcher.class.getName());

    private static final int REQUEST_BYTES = 1 << 20;

    /** The timeout for opening a snapshot. It is long because the sending node first takes a checkpoint. */
    private static final Duration OPEN_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    private static final int ATTEMPTS = 3;

    /** The disk space that a fetch leaves for checkpoints and the other shards' Raft logs. */
    private static final long SPARED_BYTES = 64 << 20;

    /**
     * How long to wait before reporting that a fetch has failed. The leader reacts to a failure by immediately
     * requesting another fetch, so without this pause the fetches from an unreachable node would repeat in a tight
     * loop.
     */
    static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private static final Executor AFTER_THE_PAUSE =
            CompletableFuture.delayedExecutor(PAUSE_AFTER_FAILURE.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);

    /** The leader retries at once, so an older failure means that the replica no longer needs a snapshot. */
    private static final Duration FAILURE_SHOWN = Duration.ofSeconds(10);

    /** Well below the minute after which the sender closes a snapshot that is not read. */
    private static final Duration KEEP_OPEN_INTERVAL = Duration.ofSeconds(10);

    /** Keeps the retries of a fetch from downloading the same corrupt objects all the time. */
    private static final int EVICTION_PAUSE_FACTOR = 10;

    private static final Duration EVICTION_PAUSE_MAX = Duration.ofMinutes(1);

    private record Failure(String cause, long nanos, boolean isRepeated) {}

    private final Supplier<Peers> peers;
    private final String shard;
    private final ShardDirectory directory;
    private final ShardData data;
    private final long bytesPerSecond;
    private final LongSupplier nanoClock;
    private final AtomicLong installed = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong bytesReceived = new AtomicLong();
    private final AtomicInteger pending = new AtomicInteger();
    private volatile Optional<Failure> lastFailure = Optional.empty();

    private final AtomicBoolean mayHaveLeftovers = new AtomicBoolean(true);
    private volatile long keptOpenNanos;

    /** When the rate limit allows the next read. Confined to the fetching thread, as are the fields below. */
    private long nextReadNanos;

    private long nextEvictionNanos;
    private long appliedAtLastFetch = -1;
    private final Map<SegmentFile, OptionalLong> verified = new HashMap<>();

    /** @param peers supplies the connection to the other nodes; not called before the first fetch */
    public RaftSnapshotFetcher(
            Supplier<Peers> peers,
            String shard,
            ShardDirectory directory,
            ShardData data,
            long bytesPerSecond,
            LongSupplier nanoClock) {
        this.peers = peers;
        this.shard = shard;
        this.directory = directory;
        this.data = data;
        this.bytesPerSecond = bytesPerSecond;
        this.nanoClock = nanoClock;
        this.nextReadNanos = nanoClock.getAsLong();
        this.nextEvictionNanos = nextReadNanos;
        this.keptOpenNanos = nextReadNanos;
    }

    /**
     * Fetches and installs a snapshot. The future completes with the snapshot's log position.
     *
     * @param threads the executor that runs the fetches of all shards, one at a time
     */
    CompletableFuture<LogPosition> fetch(String nodeId, Replica replica, Executor threads) {
        // Make isFetching() true as soon as the fetch is queued, because that keeps the maintenance task from reopening
        // the Raft log. A reopened log would never receive the result of this fetch.
        pending.incrementAndGet();
        return CompletableFuture.completedFuture(nodeId)
                .thenApplyAsync(node -> fetchCounted(node, replica), threads)
                .whenComplete((position, failure) -> pending.decrementAndGet())
                .exceptionallyComposeAsync(CompletableFuture::failedFuture, AFTER_THE_PAUSE);
    }

    private LogPosition fetchCounted(String nodeId, Replica replica) {
        try {
            LogPosition position = fetchNow(nodeId, replica);
            verified.clear();
            installed.incrementAndGet();
            lastFailure = Optional.empty();
            return position;
        } catch (IOException | RuntimeException e) {
            failed.incrementAndGet();
            lastFailure = Optional.of(new Failure(e.getMessage(), nanoClock.getAsLong(), lastFailure.isPresent()));
            LOG.log(Level.WARNING, "Could not install the snapshot from node {0}: {1}", nodeId, e.getMessage());
            throw new CompletionException(RoutineMessages.ALREADY_LOGGED + ": " + e, e);
        }
    }

    /**
     * Has the files of an abandoned fetch deleted once the replica has caught up. Call this periodically. Does not block.
     *
     * @param threads the executor that runs the fetches
     */
    void deleteLeftovers(Callable<Boolean> isUpToDate, Executor threads) {
        if (!mayHaveLeftovers.getAndSet(false)) {
            return;
        }
        threads.execute(() -> {
            if (!hasCaughtUp(isUpToDate)) {
                mayHaveLeftovers.set(true);
                return;
            }
            verified.clear();
            try {
                IncomingRaftSnapshot.discard(directory);
            } catch (IOException e) {
                LOG.log(Level.WARNING, "Could not delete an abandoned Raft snapshot; the next start tries again", e);
            }
        });
    }

    private boolean hasCaughtUp(Callable<Boolean> isUpToDate) {
        try {
            // Between two attempts, an outdated commit index of the leader can make the replica seem up to date.
            return !isFetching() && isUpToDate.call() && appliedIndex() > appliedAtLastFetch;
        } catch (Exception e) {
            LOG.log(Level.DEBUG, "The replica is not available", e);
            return false;
        }
    }

    private long appliedIndex() {
        return data.journal().view(LogPosition::index).join();
    }

    /** Returns the cause while fetches keep failing. */
    Optional<String> problem() {
        return lastFailure
                .filter(Failure::isRepeated)
                .filter(failure -> isFetching() || nanoClock.getAsLong() - failure.nanos < FAILURE_SHOWN.toNanos())
                .map(failure ->
                        "the replica of shard %s cannot install a Raft snapshot: %s".formatted(shard, failure.cause));
    }

    /** Returns whether a fetch is queued or running. */
    public boolean isFetching() {
        return pending.get() > 0;
    }

    private LogPosition fetchNow(String nodeId, Replica replica) throws IOException {
        RaftSnapshotOffer offer =
                RaftSnapshotOffer.decode(ask(nodeId, new NodeRequest.OpenSnapshot(shard), OPEN_TIMEOUT));
        boolean hasFailed = true;
        try {
            LogPosition position = install(nodeId, offer, replica);
            hasFailed = false;
            offer.damaged().keySet().forEach(piece -> data.reportDamage(piece, "it was damaged on node " + nodeId));
            LOG.log(Level.INFO, "Installed the snapshot from node {0}; catching up on the Raft log", nodeId);
            return position;
        } finally {
            NodeRequest close = new NodeRequest.CloseSnapshot(shard, offer.snapshot(), hasFailed);
            var _ = peers.get().ask(nodeId, close.encoded(), READ_TIMEOUT);
        }
    }

    private LogPosition install(String nodeId, RaftSnapshotOffer offer, Replica replica) throws IOException {
        appliedAtLastFetch = appliedIndex();
        mayHaveLeftovers.set(true);
        for (int attempt = 1; ; attempt++) {
            IncomingRaftSnapshot snapshot = IncomingRaftSnapshot.begin(directory, offer.pieces(), offer.damaged());
            snapshot.onProgress(() -> keepOpen(nodeId, offer));
            try {
                fetchMissing(nodeId, offer, snapshot);
                return data.install(snapshot, replica);
            } catch (CorruptFileException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
                LOG.log(
                        Level.WARNING,
                        "Part of a snapshot arrived damaged and will be fetched again: {0}",
                        e.getMessage());
            }
        }
    }

    private void fetchMissing(String nodeId, RaftSnapshotOffer offer, IncomingRaftSnapshot snapshot)
            throws IOException {
        Sender sender = (piece, offset, bytesMax) ->
                read(nodeId, new NodeRequest.ReadSnapshot(shard, offer.snapshot(), piece, offset, bytesMax));
        fetchPiece(sender, 0, snapshot);
        snapshot.reuse(data.state(), sender, verified);
        long missingBytes = snapshot.missingBytes();
        LOG.log(
                Level.INFO,
                "Fetching a snapshot of {0} bytes from node {1}; this node already has another {2} bytes of shard {3}",
                missingBytes,
                nodeId,
                offer.pieces().stream().mapToLong(SnapshotPiece::bytes).sum() - missingBytes,
                shard);
        if (usableBytes() - missingBytes < data.freeBytesMin()) {
            long erased = data.checkpointer().eraseDeletedBefore(snapshot, data.journal());
            LOG.log(
                    erased > 0 ? Level.INFO : Level.DEBUG,
                    "Made room for the snapshot by erasing {0} bytes of messages that shard {1} has deleted",
                    erased,
                    shard);
            evictEarly(snapshot.evictedBySender(), () -> {
                keepOpen(nodeId, offer);
                return usableBytes() - missingBytes < data.freeBytesMin();
            });
        }
        for (int piece = 1; piece < offer.pieces().size(); piece++) {
            fetchPiece(sender, piece, snapshot);
        }
    }

    private void evictEarly(List<TieredSegment> rows, ShardData.Need isNeeded) {
        long startNanos = nanoClock.getAsLong();
        if (rows.isEmpty() || startNanos - nextEvictionNanos < 0) {
            return;
        }
        try {
            data.earlyEviction().evict(rows, isNeeded);
        } catch (IOException e) {
            // The snapshot may fit anyway.
            LOG.log(Level.WARNING, "Could not evict tiered segments of shard {0}: {1}", shard, e.getMessage());
        }
        long now = nanoClock.getAsLong();
        nextEvictionNanos = now + Math.min(EVICTION_PAUSE_MAX.toNanos(), EVICTION_PAUSE_FACTOR * (now - startNanos));
    }

    /**
     * Keeps the sender from closing the snapshot, and purging the entries after it, during local work. A timer would
     * also do so while this node's disk hangs. Thread-safe.
     */
    private void keepOpen(String nodeId, RaftSnapshotOffer offer) {
        long now = nanoClock.getAsLong();
        if (now - keptOpenNanos >= KEEP_OPEN_INTERVAL.toNanos()) {
            keptOpenNanos = now;
            // A repeated read at offset 0 would report damage.
            NodeRequest read = new NodeRequest.ReadSnapshot(shard, offer.snapshot(), 0, 1, 1);
            var _ = peers.get().ask(nodeId, read.encoded(), READ_TIMEOUT);
        }
    }

    private void fetchPiece(Sender sender, int piece, IncomingRaftSnapshot snapshot) throws IOException {
        SnapshotPiece offered = snapshot.pieces().get(piece);
        for (long at = snapshot.receivedBytes(piece); at < offered.bytes(); ) {
            // The state image is exempt, because it shows which messages can be erased.
            if (piece > 0 && usableBytes() < Math.min(SPARED_BYTES, data.freeBytesMin() / 2)) {
                throw new IOException("the disk has no room for the remaining %d bytes; free space or enlarge the disk"
                        .formatted(snapshot.missingBytes()));
            }
            ByteBuffer read = sender.read(piece, at, REQUEST_BYTES);
            if (!read.hasRemaining()) {
                throw new IOException("no data was sent for " + offered.name());
            }
            at += read.remaining();
            snapshot.append(piece, read);
        }
    }

    private ByteBuffer read(String nodeId, NodeRequest.ReadSnapshot request) throws IOException {
        LockSupport.parkNanos(nextReadNanos - nanoClock.getAsLong());
        long startNanos = nanoClock.getAsLong();
        byte[] read = ask(nodeId, request, READ_TIMEOUT);
        bytesReceived.addAndGet(read.length);
        nextReadNanos = startNanos + TimeUnit.SECONDS.toNanos(1) * read.length / bytesPerSecond;
        return ByteBuffer.wrap(read);
    }

    private long usableBytes() throws IOException {
        return directory.disk().usableBytes(directory.root());
    }

    // --- counters since startup, readable from any thread ---

    /** Returns the number of snapshots installed. */
    public long installed() {
        return installed.get();
    }

    public long failed() {
        return failed.get();
    }

    public long bytesReceived() {
        return bytesReceived.get();
    }

    private byte[] ask(String nodeId, NodeRequest request, Duration timeout) throws IOException {
        try {
            return peers.get().ask(nodeId, request.encoded(), timeout).join();
        } catch (CompletionException e) {
            throw new IOException(
                    "node %s did not send its snapshot: %s"
                            .formatted(nodeId, e.getCause().getMessage()),
                    e.getCause());
        }
    }
}
