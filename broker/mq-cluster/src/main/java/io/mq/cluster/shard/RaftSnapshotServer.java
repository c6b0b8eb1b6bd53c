package io.mq.cluster.shard;

import io.mq.cluster.peer.NodeRequest;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.checkpoint.DamagedOffsets;
import io.mq.core.checkpoint.OutgoingSnapshot;
import io.mq.core.state.log.SegmentName;
import io.mq.core.storage.DamagedSegment;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Serves snapshots of a shard to other nodes, and deletes snapshots that are no longer being read. Thread-safe. */
public final class RaftSnapshotServer implements Closeable {

    /** A snapshot that is not read for this long is considered abandoned. */
    private static final Duration IDLE_MAX = Duration.ofMinutes(1);

    /**
     * How long a snapshot stays open after the follower has released it. An open snapshot keeps the Raft log from
     * purging the later entries, which the follower needs next. The delay protects those entries until Ratis has
     * learned that the follower installed the snapshot.
     */
    private static final Duration RELEASE_DELAY = Duration.ofSeconds(5);

    private static final int BYTES_MAX = 1 << 20;

    private final ShardData data;
    private final LongSupplier nanoClock;
    private final Map<Long, ServedSnapshot> served = new ConcurrentHashMap<>();
    private final AtomicLong bytesSent = new AtomicLong();

    private static final class ServedSnapshot {
        private final OutgoingSnapshot snapshot;
        private final Set<Integer> begunPieces = ConcurrentHashMap.newKeySet();
        private volatile long usedNanos;
        private volatile boolean isReleased;

        ServedSnapshot(OutgoingSnapshot snapshot, long nowNanos) {
            this.snapshot = snapshot;
            this.usedNanos = nowNanos;
        }
    }

    public RaftSnapshotServer(ShardData data, LongSupplier nanoClock) {
        this.data = data;
        this.nanoClock = nanoClock;
    }

    /** Opens a snapshot for another node. Takes a new checkpoint first if there is enough disk space. */
    public RaftSnapshotOffer serve() throws IOException {
        Map<String, List<DamagedOffsets>> damaged = unrepairable();
        var _ = data.checkpoint();
        OutgoingSnapshot snapshot = data.checkpointer().openSnapshot();
        served.put(snapshot.number(), new ServedSnapshot(snapshot, nanoClock.getAsLong()));
        return new RaftSnapshotOffer(snapshot.number(), snapshot.pieces(), damaged);
    }

    /** Returns the damage that a repair has left, and throws while a segment still awaits its first attempt. */
    private Map<String, List<DamagedOffsets>> unrepairable() throws IOException {
        data.state().logs().all().forEach(log -> log.damage().checkFiles());
        Map<String, List<DamagedOffsets>> pieces = new HashMap<>();
        for (DamagedSegment damaged : data.damagedSegments().all()) {
            if (damaged.outcome().isEmpty() || damaged.ranges().isEmpty()) {
                throw new IOException("it must first repair " + damaged.finding());
            }
            pieces.put(SegmentName.pieceOf(damaged.file()), sought(damaged));
        }
        return pieces;
    }

    /**
     * Returns the ranges of which the receiver may have the last copy. A complete search has already tried that copy,
     * and a batch that was of no use, such as one that fails authentication, must not make the receiver wait forever.
     */
    private static List<DamagedOffsets> sought(DamagedSegment damaged) {
        if (!damaged.mayHaveCopy()) {
            return List.of();
        }
        return damaged.retainedRanges().stream()
                .map(range -> new DamagedOffsets(range.from(), range.toExclusive()))
                .toList();
    }

    public byte[] read(NodeRequest.ReadSnapshot request) throws IOException {
        ServedSnapshot found = served.get(request.snapshot());
        if (found == null) {
            throw new IOException("snapshot %d is no longer open; open a new one".formatted(request.snapshot()));
        }
        found.usedNanos = nanoClock.getAsLong();
        if (request.piece() < 0 || request.piece() >= found.snapshot.pieces().size()) {
            throw new IOException("snapshot %d has no piece %d".formatted(request.snapshot(), request.piece()));
        }
        ByteBuffer bytes = ByteBuffer.allocate(Math.clamp(request.bytesMax(), 0, BYTES_MAX));
        String name = found.snapshot.pieces().get(request.piece()).name();
        if (request.offset() == 0 && !found.begunPieces.add(request.piece())) {
            // A receiver starts a piece again only if the piece has failed its verification.
            data.reportDamage(name, "another node found this segment damaged");
        }
        try {
            found.snapshot.read(request.piece(), request.offset(), bytes);
        } catch (IOException e) {
            data.reportDamage(name, e.getMessage());
            throw e;
        }
        byte[] read = new byte[bytes.flip().remaining()];
        bytes.get(read);
        bytesSent.addAndGet(read.length);
        return read;
    }

    /** Returns the snapshot bytes sent since startup. */
    public long bytesSent() {
        return bytesSent.get();
    }

    /**
     * Has a snapshot deleted after {@link #RELEASE_DELAY}, or deletes it at once if the fetch has failed. The retries
     * would otherwise always keep a snapshot open, so that this node could never delete a file.
     */
    public void release(NodeRequest.CloseSnapshot request) {
        ServedSnapshot found = served.get(request.snapshot());
        if (request.hasFailed()) {
            delete(request.snapshot());
        } else if (found != null) {
            found.usedNanos = nanoClock.getAsLong();
            found.isReleased = true;
        }
    }

    /** Deletes released and abandoned snapshots. Call this periodically. */
    void deleteExpired() {
        long now = nanoClock.getAsLong();
        served.forEach((number, each) -> {
            Duration kept = each.isReleased ? RELEASE_DELAY : IDLE_MAX;
            if (now - each.usedNanos > kept.toNanos()) {
                delete(number);
            }
        });
    }

    private void delete(long number) {
        ServedSnapshot found = served.remove(number);
        if (found != null) {
            found.snapshot.close();
        }
    }

    @Override
    public void close() {
        served.keySet().forEach(this::delete);
    }
}
