package io.mq.core.broker.tier;

import io.mq.batch.RecordBatch;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.store.AddTieredSegmentCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.DiskFile;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.LogTier.Pending;
import io.mq.core.storage.segment.SegmentRange;
import io.mq.core.task.BackgroundTask;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * Uploads the complete segments of the shards that this node leads, and then records them in the state. Uploads run in
 * parallel, but are recorded in offset order. If a former leader uploads the same segment, the upload that is recorded
 * first wins.
 *
 * <p>Only one thread at a time may call {@link #uploadAll}.
 */
final class SegmentUploader {

    /** The number of parallel uploads. A single connection to S3 is slower than a fast publisher. */
    static final int UPLOADS_MAX = 4;

    private static final Logger LOG = System.getLogger(SegmentUploader.class.getName());

    /** How long a damaged segment waits for its repair. If it is still unreadable then, it is skipped. */
    private static final Duration DAMAGE_RETRY_DELAY = Duration.ofSeconds(30);

    /**
     * The limit per log and run, so that one long backlog does not delay the newly completed segments of other logs.
     */
    private static final int SEGMENTS_PER_RUN_MAX = 64;

    /** Longer than a checkpoint and the encryption of a segment, but short, because the disk fills in the meantime. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private final Shards shards;
    private final TierStore store;
    private final TierAudit audit;
    private final BrokerPlatform platform;
    private final ExecutorService threads;
    private final boolean hasMasterKey;
    private final Consumer<IOException> onDamage;
    private final BackgroundTask task;

    /** The oldest unreadable segment of each log. The later ones wait, because tiered segments are contiguous. */
    private final Map<LogTier, Damage> damaged = Collections.synchronizedMap(new WeakHashMap<>());

    private int runs;

    private record Damage(Pending segment, IOException cause, long retryNanos, long repairs) {}

    private record Upload(TieredLog log, CompletableFuture<Optional<TieredSegment>> result) {}

    SegmentUploader(
            Shards shards,
            TierStore store,
            TierAudit audit,
            BrokerPlatform platform,
            ExecutorService threads,
            boolean hasMasterKey,
            Consumer<IOException> onDamage,
            BackgroundTask task) {
        this.shards = shards;
        this.store = store;
        this.audit = audit;
        this.platform = platform;
        this.threads = threads;
        this.hasMasterKey = hasMasterKey;
        this.onDamage = onDamage;
        this.task = task;
    }

    /** Uploads the segments that are complete now. The logs take turns, so that one backlog does not delay the rest. */
    void uploadAll() throws IOException {
        Deque<Map.Entry<TieredLog, Iterator<Pending>>> turns = new ArrayDeque<>();
        List<TieredLog> logs = TieredLog.all(shards);
        // A failure of the store ends the run, so a log whose uploads always fail must not always come first.
        Collections.rotate(logs, runs++);
        List<Map.Entry<TieredLog, Pending>> oldest = new ArrayList<>();
        for (TieredLog log : logs) {
            List<Pending> pending =
                    log.shard().leadership().isLeading() ? log.tier().pending() : List.of();
            if (!pending.isEmpty()) {
                oldest.add(Map.entry(log, pending.get(0)));
            }
            Damage known = damaged.get(log.tier());
            if (known == null
                    || !pending.contains(known.segment)
                    || known.repairs != log.log().damage().repairs()) {
                damaged.remove(log.tier());
            } else if (!isRetryDue(known)) {
                task.failed(log.toString(), known.cause);
                pending = pending.subList(0, pending.indexOf(known.segment));
            }
            turns.add(
                    Map.entry(log, pending.stream().limit(SEGMENTS_PER_RUN_MAX).iterator()));
        }
        upload(turns);
        oldest.forEach(due -> reportIfSkipped(due.getKey(), due.getValue()));
    }

    /** Judges by the result, so that no way of leaving out a segment goes unnoticed. */
    private void reportIfSkipped(TieredLog log, Pending segment) {
        if (log.isCurrent() && log.tier().end() < segment.endOffset()) {
            task.skipped(
                    log.toString(),
                    segment.baseOffset(),
                    WAIT_MAX,
                    "the segment at offset %d %s".formatted(segment.baseOffset(), whySkipped(log, segment)));
        }
    }

    private String whySkipped(TieredLog log, Pending segment) {
        if (!store.hasHistory()) {
            return "waits for the first contact with the store; check mq.store.url and the health of every node";
        }
        return awaitsEncryption(log, segment)
                ? "must be encrypted first; raise mq.encryption.bytes-per-second, let running snapshots finish, and start every node with the master key"
                : "is not accepted as the next tiered segment; check the health of every node, or trim the partition past it, which also deletes all earlier messages";
    }

    private boolean isRetryDue(Damage damage) {
        return platform.nanoClock().getAsLong() - damage.retryNanos >= 0;
    }

    private boolean mayUpload(TieredLog log) {
        return log.shard().leadership().isLeading() && store.hasHistory();
    }

    private void upload(Deque<Map.Entry<TieredLog, Iterator<Pending>>> turns) throws IOException {
        Deque<Upload> running = new ArrayDeque<>();
        boolean isStoreChecked = false;
        try {
            while (!threads.isShutdown() && !(turns.isEmpty() && running.isEmpty())) {
                if (turns.isEmpty() || running.size() == UPLOADS_MAX) {
                    Upload oldest = running.remove();
                    if (!tryRecord(oldest)) {
                        turns.removeIf(turn -> turn.getKey().id().equals(oldest.log.id()));
                    }
                    continue;
                }
                Map.Entry<TieredLog, Iterator<Pending>> turn = turns.remove();
                TieredLog log = turn.getKey();
                Pending next = turn.getValue().hasNext() ? turn.getValue().next() : null;
                if (next != null && mayUpload(log) && !awaitsEncryption(log, next)) {
                    if (!isStoreChecked) {
                        audit.checkBeforeUpload();
                        isStoreChecked = true;
                    }
                    running.add(new Upload(log, CompletableFuture.supplyAsync(() -> upload(log, next), threads)));
                    turns.add(turn);
                }
            }
        } finally {
            // Wait for the running uploads, which would otherwise pile up with each retry while the store hangs.
            running.forEach(
                    upload -> upload.result.exceptionally(e -> Optional.empty()).join());
        }
    }

    private boolean awaitsEncryption(TieredLog log, Pending segment) {
        boolean encrypts =
                hasMasterKey || log.shard().state().keys().masterKeyId().isPresent();
        return encrypts && log.tier().isPlain(segment) && !log.log().damage().awaitsRepair(segment.baseOffset());
    }

    /** Returns empty if the segment must wait or is no longer needed. */
    private Optional<TieredSegment> upload(TieredLog log, Pending pending) {
        long repairs = log.log().damage().repairs();
        try (DiskFile file = platform.disk().open(pending.file())) {
            TieredSegment segment = verify(log.id(), pending, file);
            if (hasMasterKey && !segment.isEncrypted()) {
                return Optional.empty();
            }
            store.upload(segment, file);
            return Optional.of(segment);
        } catch (IOException e) {
            if (!log.isCurrent() || log.tier().end() >= pending.endOffset()) {
                return Optional.empty();
            }
            if (e instanceof ObjectStoreException) {
                throw new CompletionException(e);
            }
            IOException cause = e instanceof NoSuchFileException
                    ? new CorruptFileException(pending.file(), 0, "the file is missing")
                    : e;
            if (cause instanceof CorruptFileException) {
                onDamage.accept(cause);
            }
            return waitOrSkip(log, pending, cause, repairs);
        }
    }

    private Optional<TieredSegment> waitOrSkip(TieredLog log, Pending pending, IOException cause, long repairs) {
        Damage known = damaged.get(log.tier());
        if (known != null && known.segment.equals(pending)) {
            LOG.log(Level.WARNING, "A segment of {0} stays out of tiered storage: {1}", log, cause.getMessage());
            return Optional.of(log.tier().skip(log.id(), pending));
        }
        damaged.merge(
                log.tier(),
                new Damage(pending, cause, platform.nanoClock().getAsLong() + DAMAGE_RETRY_DELAY.toNanos(), repairs),
                (old, found) -> old.segment.baseOffset() < pending.baseOffset() ? old : found);
        return Optional.empty();
    }

    private static TieredSegment verify(PartitionId id, Pending pending, DiskFile file) throws IOException {
        // Encryption may have replaced the file since it was listed, so take the size from the open file.
        int bytes = Math.toIntExact(file.size());
        SegmentRange range = SegmentRange.scan(pending.file(), file, 0, bytes, pending.baseOffset());
        if (range.endOffset() != pending.endOffset()) {
            throw new CorruptFileException(
                    pending.file(),
                    bytes,
                    "the segment ends at offset %d instead of %d".formatted(range.endOffset(), pending.endOffset()));
        }
        ByteBuffer header = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        file.readFully(header, 0);
        return new TieredSegment(
                id,
                range.firstOffset(),
                range.endOffset(),
                bytes,
                RecordBatch.wrap(header.flip()).appendTimeMillis(),
                range.maxTimeMillis(),
                range.isEncrypted(),
                range.crc(),
                range.latestTimeMillis());
    }

    /** Waits for an upload and records it. Returns false if the log's later segments must wait for the next run. */
    private boolean tryRecord(Upload upload) throws IOException {
        try {
            Optional<TieredSegment> segment = upload.result.join();
            boolean isRecorded = segment.isPresent()
                    && upload.log
                            .shard()
                            .journal()
                            .submit(new AddTieredSegmentCommand(segment.get()))
                            .join();
            if (isRecorded) {
                task.succeeded(upload.log.toString());
            }
            return isRecorded;
        } catch (CompletionException e) {
            if (e.getCause() instanceof BrokerException refusal && refusal.reason() != Reason.LIMIT_REACHED) {
                // The topic was deleted, the journal is busy, or the leader has changed.
                task.failed(upload.log.toString(), refusal);
                return false;
            }
            throw new IOException(Failures.cause(e).getMessage(), e);
        }
    }
}
