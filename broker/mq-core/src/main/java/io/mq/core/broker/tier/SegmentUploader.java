package io.mq.core.broker.tier;

import io.mq.batch.RecordBatch;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.AddTieredSegmentCommand;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.message.PartitionId;
import io.mq.core.message.TieredSegment;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.LogTier.Pending;
import io.mq.core.storage.SegmentRange;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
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

    /**
     * The limit per log and run, so that one long backlog does not delay the newly completed segments of other logs.
     */
    private static final int SEGMENTS_PER_RUN_MAX = 64;

    private final Shards shards;
    private final TierStore store;
    private final Disk disk;
    private final ExecutorService threads;
    private final boolean hasMasterKey;
    private final Consumer<IOException> onDamage;

    /** The corrupt segments. Each blocks its log's uploads until retention deletes it or another node uploads it. */
    private final Map<LogTier, Damage> damaged = Collections.synchronizedMap(new WeakHashMap<>());

    private record Damage(Pending segment, CorruptFileException cause) {}

    private record Upload(TieredLog log, CompletableFuture<Optional<TieredSegment>> result) {}

    SegmentUploader(
            Shards shards,
            TierStore store,
            Disk disk,
            ExecutorService threads,
            boolean hasMasterKey,
            Consumer<IOException> onDamage) {
        this.shards = shards;
        this.store = store;
        this.disk = disk;
        this.threads = threads;
        this.hasMasterKey = hasMasterKey;
        this.onDamage = onDamage;
    }

    /** Uploads the segments that are complete now. The logs take turns, so that one backlog does not delay the rest. */
    void uploadAll() throws IOException {
        Deque<Map.Entry<TieredLog, Iterator<Pending>>> turns = new ArrayDeque<>();
        CorruptFileException damage = null;
        for (TieredLog log : TieredLog.all(shards)) {
            List<Pending> pending = mayUpload(log) ? log.tier().pending() : List.of();
            Damage known = damaged.get(log.tier());
            if (known != null && pending.contains(known.segment)) {
                damage = known.cause;
                pending = pending.subList(0, pending.indexOf(known.segment));
            }
            turns.add(
                    Map.entry(log, pending.stream().limit(SEGMENTS_PER_RUN_MAX).iterator()));
        }
        upload(turns);
        if (damage != null) {
            throw damage;
        }
    }

    private boolean mayUpload(TieredLog log) {
        return log.shard().leadership().isLeading()
                && log.shard().hasLevel(FeatureLevels.RELEASE_0_4)
                && store.hasHistory();
    }

    private void upload(Deque<Map.Entry<TieredLog, Iterator<Pending>>> turns) throws IOException {
        Deque<Upload> running = new ArrayDeque<>();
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
        return encrypts && log.tier().isPlain(segment);
    }

    /** Returns empty if the segment is corrupt or no longer needed. */
    private Optional<TieredSegment> upload(TieredLog log, Pending pending) {
        try (DiskFile file = disk.open(pending.file())) {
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
            if (e instanceof CorruptFileException || e instanceof NoSuchFileException) {
                CorruptFileException damage = e instanceof CorruptFileException corrupt
                        ? corrupt
                        : new CorruptFileException(pending.file(), 0, "the file is missing");
                damaged.put(log.tier(), new Damage(pending, damage));
                onDamage.accept(damage);
                return Optional.empty();
            }
            throw new CompletionException(e);
        }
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
                range.crc());
    }

    /** Waits for an upload and records it. Returns false if the log's later segments must wait for the next run. */
    private static boolean tryRecord(Upload upload) throws IOException {
        try {
            Optional<TieredSegment> segment = upload.result.join();
            return segment.isPresent()
                    && upload.log
                            .shard()
                            .journal()
                            .submit(new AddTieredSegmentCommand(segment.get()))
                            .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof BrokerException refusal && refusal.reason() != Reason.LIMIT_REACHED) {
                // The topic was deleted, the journal is busy, or the leader has changed.
                LOG.log(Level.DEBUG, "Could not record an upload of {0}: {1}", upload.log.id(), refusal);
                return false;
            }
            throw new IOException(Failures.cause(e).getMessage(), e);
        }
    }
}
