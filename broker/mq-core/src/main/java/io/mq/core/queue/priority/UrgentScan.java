package io.mq.core.queue.priority;

import io.mq.batch.Priority;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.command.queue.AdmitEarlyCommand;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.delivery.DownloadWaits;
import io.mq.core.filter.Filter;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Sha256;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.Intake;
import io.mq.core.queue.context.KeyReader;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StoredRecords.Stored;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.LargeBatches;
import io.mq.core.read.LogReader;
import io.mq.core.read.OffsetRecord;
import io.mq.core.read.ReadResult;
import io.mq.core.state.queue.PriorityRanges;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.cache.SegmentNotCachedException;
import io.mq.core.storage.segment.LogSlice;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Finds the next unread messages of at least one priority, and admits them. It first collects candidates, skipping what
 * the {@link PriorityRanges} and the batch headers rule out. If some have keys, it then reads the keys of all unread
 * messages before them, because a candidate must not overtake one with the same key.
 *
 * <p>Runs in short steps, one after another, on the search threads.
 */
final class UrgentScan {
    private static final int READ_BYTES = 256 << 10;

    /** After this many reads, candidates without keys are admitted even if there is room for more. */
    private static final int READS_MAX = 32;

    /** A run of this many messages that have passed a busy key is not read again. */
    private static final int SKIP_MIN = 1000;

    private final QueueContext context;
    private final Topic topic;
    private final Backlog backlog;
    private final PartitionId partition;
    private final int priority;
    private final int countMax;
    private final int seeks;
    private final long next;
    private final long end;
    private final PriorityRanges ranges;
    private final Filter filter;

    /** False if blocked messages would take the room that ready ones need. */
    private final boolean takesKeys;

    private final boolean ignoresKeyed;
    private final long[] cursors;
    private final MessageDigest digest = Sha256.newDigest();
    private final NavigableMap<Long, Arrival> candidates = new TreeMap<>();

    /** The offsets of the candidates, by key digest. */
    private final Map<Long, NavigableSet<Long>> byKey = new HashMap<>();

    /** A filter of the hash codes of those keys, which saves computing the digest of most other keys. */
    private final BitSet keyHashes = new BitSet();

    private final KeyReader keys = new KeyReader();

    private final Map<Long, Long> predecessorByKey = new HashMap<>();
    private final CompletableFuture<Void> scanned = new CompletableFuture<>();

    private boolean isCollecting = true;

    /** Whether {@link #predecessorByKey} may be incomplete. */
    private boolean hasSkipped;

    private long position;
    private int reads;
    private long recordsScanned;
    private long firstPassedOver = Long.MAX_VALUE;

    /** @param cursors as in {@link PrioritySearch}; the scan advances a copy */
    UrgentScan(
            QueueContext context,
            Topic topic,
            Backlog backlog,
            BacklogSummary summary,
            int priority,
            long[] cursors,
            int countMax,
            boolean ignoresKeyed) {
        this.context = context;
        this.topic = topic;
        this.backlog = backlog;
        this.partition = backlog.id().partition();
        this.priority = priority;
        this.countMax = countMax;
        this.ignoresKeyed = ignoresKeyed;
        this.seeks = backlog.seeks();
        this.next = summary.next();
        this.end = next + context.intake().unread(backlog.id(), next);
        this.ranges = context.state().priorities(topic, partition);
        this.filter = context.state().filter(backlog.id().group());
        this.takesKeys = summary.early().blocked() < Intake.EARLY_MAX / 2;
        this.cursors =
                Arrays.stream(cursors).map(cursor -> Math.max(cursor, next)).toArray();
        this.position = this.cursors[priority];
    }

    long cursor(int ofPriority) {
        return cursors[ofPriority];
    }

    long firstPassedOver() {
        return firstPassedOver;
    }

    long recordsScanned() {
        return recordsScanned;
    }

    /**
     * Returns the number of admitted messages.
     *
     * @param onDownload is told when the scan starts and stops waiting for tiered storage
     */
    CompletableFuture<Integer> run(Consumer<Boolean> onDownload) {
        schedule(CompletableFuture.completedFuture(null), onDownload);
        return scanned.thenCompose(done -> admit());
    }

    private void schedule(CompletableFuture<?> ready, Consumer<Boolean> onDownload) {
        var unused = ready.thenRunAsync(() -> step(onDownload), context::scan).exceptionally(failure -> {
            scanned.completeExceptionally(failure);
            return null;
        });
    }

    private void step(Consumer<Boolean> onDownload) {
        onDownload.accept(false);
        SegmentLog log = context.state().requireLog(topic, partition);
        CompletableFuture<?> ready = CompletableFuture.completedFuture(null);
        if (isCollecting) {
            Optional<SegmentNotCachedException> miss = collect(log);
            onDownload.accept(miss.isPresent());
            ready = miss.isPresent() ? DownloadWaits.untilNextAttempt(miss.get()) : ready;
        } else {
            checkKeys(log);
        }
        if (isCollecting || (!byKey.isEmpty() && position < candidates.lastKey())) {
            schedule(ready, onDownload);
        } else {
            scanned.complete(null);
        }
    }

    private ReadResult<LogSlice> read(SegmentLog log) {
        reads++;
        LogReader reader = context.delivery().readers().of(partition, log);
        return reader.read(position, READ_BYTES, LargeBatches.SPLIT);
    }

    /** Returns the download to wait for. Candidates that were already found do not wait for one. */
    private Optional<SegmentNotCachedException> collect(SegmentLog log) {
        Arrays.setAll(
                cursors,
                each -> Math.max(
                        cursors[each], Math.min(end, ranges.firstAtLeast(each, Math.max(cursors[each], log.start())))));
        position = cursors[priority];
        if (position < end) {
            ReadResult<LogSlice> read = read(log);
            if (read.isDownloading() && candidates.isEmpty()) {
                return read.findDownload();
            }
            if (read.isDownloading()) {
                endCollection();
            } else if (read.isDamaged()) {
                // The queue parks these messages when it reads up to them.
                advanceTo(Math.max(position + 1, log.damage().skip(position)), Priority.NONE);
            } else {
                read.orThrow().batches().forEach(this::collect);
            }
        }
        if (position >= end || candidates.size() == countMax || (reads >= READS_MAX && byKey.isEmpty())) {
            endCollection();
        }
        return Optional.empty();
    }

    private void collect(RecordBatch batch) {
        if (candidates.size() == countMax) {
            return;
        }
        if (batch.priorityMax() < priority) {
            recordsScanned += batch.count();
            advanceTo(batch.nextOffset(), batch.priorityMax());
            return;
        }
        BatchRecords records = BatchRecords.of(topic, partition, batch);
        for (OffsetRecord each : records.from(position)) {
            recordsScanned++;
            int size = each.encoded().remaining();
            Optional<Record> record = backlog.hasRead(each.offset()) ? Optional.empty() : records.decodeLazily(each);
            int found = record.filter(message -> !ignoresKeyed || message.key().isEmpty())
                    .map(Priority::of)
                    .orElse(Priority.NONE);
            if (found >= priority) {
                addCandidate(each.offset(), Stored.of(record.orElseThrow(), size, batch.appendTimeMillis()));
            }
            advanceTo(each.offset() + 1, found >= priority ? Priority.NONE : found);
            if (candidates.size() == countMax) {
                return;
            }
        }
        advanceTo(batch.nextOffset(), Priority.NONE);
    }

    /** @param priorityLeft the highest priority that remains to be admitted among the offsets passed */
    private void advanceTo(long offset, int priorityLeft) {
        for (int higher = priorityLeft + 1; higher < cursors.length; higher++) {
            if (cursors[higher] >= position) {
                cursors[higher] = Math.max(cursors[higher], offset);
            }
        }
        position = Math.max(position, offset);
    }

    private void addCandidate(long offset, Stored message) {
        Optional<ByteBuffer> key = message.record().key();
        if (key.isPresent() && !takesKeys) {
            firstPassedOver = Math.min(firstPassedOver, offset);
        } else if (message.matches(filter, new Place(partition, offset))) {
            Arrival arrival = context.intake().arrival(topic, offset, message, digest);
            candidates.put(offset, arrival);
            if (key.isPresent()) {
                keyHashes.set(filterBit(key.get()));
                byKey.computeIfAbsent(arrival.key(), first -> new TreeSet<>()).add(offset);
            }
        }
    }

    private void endCollection() {
        isCollecting = false;
        // A seek may have rewound the queue between its summary and the start of this scan.
        position = Math.min(next, backlog.next());
    }

    private void checkKeys(SegmentLog log) {
        position = Math.max(position, log.start());
        long unread = backlog.bypass().nextUnread(position);
        if (unread - position >= SKIP_MIN) {
            position = unread;
            hasSkipped = true;
            return;
        }
        // One urgent message does not justify downloading the whole backlog.
        Optional<LogSlice> slice = log.tier().findEvicted(position).isPresent()
                ? Optional.empty()
                : read(log).unlessDamaged();
        if (slice.isEmpty()) {
            List.copyOf(byKey.keySet()).forEach(key -> passOver(key, position, Priority.NONE));
            position = Long.MAX_VALUE;
            return;
        }
        for (RecordBatch batch : slice.get().batches()) {
            BatchRecords records = BatchRecords.of(topic, partition, batch);
            records.from(position).forEach(record -> checkKey(records, record));
            position = batch.nextOffset();
        }
    }

    private void checkKey(BatchRecords records, OffsetRecord record) {
        recordsScanned++;
        ByteBuffer key = keys.keyOf(record);
        if (key == null || !keyHashes.get(filterBit(key)) || candidates.containsKey(record.offset())) {
            return;
        }
        long keyDigest = keys.digestOf(key);
        if (!byKey.containsKey(keyDigest)) {
            return;
        }
        if (backlog.hasRead(record.offset())) {
            predecessorByKey.put(keyDigest, record.offset());
        } else {
            passOver(
                    keyDigest,
                    record.offset(),
                    records.decodeLazily(record).map(Priority::of).orElse(Priority.NONE));
        }
    }

    private static int filterBit(ByteBuffer key) {
        return (key.hashCode() * 0x9E3779B9) >>> 16;
    }

    /** Drops the candidates with a key that lie after an offset. The scan that admits their blocker finds them again. */
    private void passOver(long key, long after, int blockerPriority) {
        NavigableSet<Long> offsets = byKey.get(key);
        while (!offsets.isEmpty() && offsets.last() > after) {
            firstPassedOver = Math.min(firstPassedOver, offsets.last());
            for (int lower = Math.min(blockerPriority, priority - 1); lower >= 0; lower--) {
                cursors[lower] = Math.min(cursors[lower], offsets.last());
            }
            candidates.remove(offsets.pollLast());
        }
        if (offsets.isEmpty()) {
            byKey.remove(key);
        }
    }

    private CompletableFuture<Integer> admit() {
        if (candidates.isEmpty()) {
            return CompletableFuture.completedFuture(0);
        }
        List<Arrival> arrivals = List.copyOf(candidates.values());
        Optional<AdmitEarlyCommand> command = hasSkipped
                ? backlog.bypass().plan(seeks, context.now(), arrivals, List.of())
                : Optional.of(new AdmitEarlyCommand(
                        backlog.id(), context.now(), next, List.copyOf(predecessorByKey.values()), arrivals));
        return command.map(admission -> context.submit(topic, backlog.id(), admission))
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .thenApply(isAdmitted -> {
                    if (!isAdmitted) {
                        // The next scan must find the candidates again.
                        Arrays.setAll(cursors, each -> Math.min(cursors[each], candidates.firstKey()));
                    }
                    return isAdmitted ? candidates.size() : 0;
                });
    }
}
