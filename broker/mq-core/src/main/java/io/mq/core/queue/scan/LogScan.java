package io.mq.core.queue.scan;

import io.mq.batch.Priority;
import io.mq.batch.RecordBatch;
import io.mq.core.backlog.Backlog;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.filter.Filter;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Sha256;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.KeyReader;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StoredRecords.Stored;
import io.mq.core.read.BatchRecords;
import io.mq.core.read.LargeBatches;
import io.mq.core.read.OffsetRecord;
import io.mq.core.read.ReadResult;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.cache.SegmentNotCachedException;
import io.mq.core.storage.segment.LogSlice;
import java.security.MessageDigest;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * One scan of the unread part of a queue's log, and the command that admits what it finds. A subclass decides where to
 * read and what to take. The scan takes turns on the search threads, and never waits for a download.
 */
abstract class LogScan {
    /** After this many uncompressed bytes, other searches get the thread. */
    static final int TURN_BYTES = 4 << 20;

    final QueueContext context;
    final Topic topic;
    final Backlog backlog;
    final PartitionId partition;
    final KeyReader keys = new KeyReader();

    /** The end of the log when the scan began. */
    final long end;

    /** The messages to admit, by offset. */
    final NavigableMap<Long, Arrival> arrivals = new TreeMap<>();

    /** The first offset that the scan has not examined. */
    long position;

    /** The bytes examined so far. Each read counts at least with its requested size. */
    long bytes;

    /** The download that the scan needs to read on. */
    Optional<SegmentNotCachedException> download = Optional.empty();

    private final int seeks;
    private final int countMax;
    private final Filter filter;
    private final MessageDigest digest = Sha256.newDigest();
    private final CompletableFuture<Void> scanned = new CompletableFuture<>();
    private long turnEndBytes;

    /** The records and the append time of the batch that is being examined. */
    private BatchRecords records;

    private long appendedAt;

    /** @param seeks the {@link Backlog#seeks} on which the scan relies */
    LogScan(QueueScanner scanner, Topic topic, int seeks, int countMax) {
        this.context = scanner.context;
        this.topic = topic;
        this.backlog = scanner.backlog;
        this.partition = backlog.id().partition();
        this.seeks = seeks;
        this.end = context.intake().unread(backlog.id(), 0);
        this.countMax = countMax;
        this.filter = context.state().filter(backlog.id().group());
    }

    /** Reads at most once. Returns false when the scan has ended. */
    abstract boolean step(SegmentLog log);

    /** Returns whether the rest of a read is of no use. */
    abstract boolean isOver();

    abstract void examine(OffsetRecord record);

    /** Runs before the scan passes unreadable messages at {@link #position}. The queue parks them when it reads up to them. */
    abstract void onDamage();

    /** Admits what the scan has found, if anything. */
    abstract CompletableFuture<Boolean> admit();

    /** Returns false if a seek or a skip has outdated the scan. */
    final CompletableFuture<Boolean> run() {
        scheduleTurn();
        return scanned.thenCompose(done -> admit());
    }

    private void scheduleTurn() {
        var _ = CompletableFuture.runAsync(this::takeTurn, context::scan).exceptionally(failure -> {
            scanned.completeExceptionally(failure);
            return null;
        });
    }

    private void takeTurn() {
        SegmentLog log = context.state().requireLog(topic, partition);
        turnEndBytes = bytes + TURN_BYTES;
        while (step(log)) {
            if (bytes >= turnEndBytes) {
                scheduleTurn();
                return;
            }
        }
        scanned.complete(null);
    }

    /** Reads at {@link #position}. If retention has deleted it, the next step must go on from the log's start. */
    final void read(SegmentLog log, int readBytes) {
        ReadResult<LogSlice> read =
                context.delivery().readers().of(partition, log).read(position, readBytes, LargeBatches.SPLIT);
        Place place = new Place(partition, position);
        long bytesMin = bytes + readBytes;
        // An object that the store has lost counts as damaged too.
        if ((read.isDamaged() || read.isDownloading())
                && context.records().peek(place).isDamaged()) {
            onDamage();
            advanceTo(context.records().damaged().endOf(place));
        } else if (read.isDownloading() && isEvicted()) {
            download = read.findDownload();
        } else if (!read.isGone()) {
            for (RecordBatch batch : read.orThrow().batches()) {
                if (bytes < turnEndBytes && !isOver()) {
                    bytes += batch.uncompressedSize();
                    examine(batch);
                }
            }
        }
        bytes = Math.max(bytes, bytesMin);
    }

    void examine(RecordBatch batch) {
        records = BatchRecords.of(topic, partition, batch);
        appendedAt = batch.appendTimeMillis();
        for (OffsetRecord record : records.from(position)) {
            examine(record);
            advanceTo(record.offset() + 1);
            if (isOver()) {
                return;
            }
        }
        advanceTo(batch.nextOffset());
    }

    void advanceTo(long offset) {
        position = Math.max(position, offset);
    }

    final int priorityOf(OffsetRecord record) {
        return records.decodeLazily(record).map(Priority::of).orElse(Priority.NONE);
    }

    /** Returns empty if the record is malformed, or if the group's filter drops it. */
    final Optional<Stored> findMatch(OffsetRecord record) {
        int size = record.encoded().remaining();
        return records.decodeLazily(record)
                .map(decoded -> Stored.of(decoded, size, appendedAt))
                .filter(message -> message.matches(filter, new Place(partition, record.offset())));
    }

    final boolean isEvicted() {
        return context.records().isEvicted(new Place(partition, position));
    }

    final Arrival take(long offset, Stored message) {
        Arrival arrival = context.intake().arrival(topic, offset, message, digest);
        arrivals.put(offset, arrival);
        return arrival;
    }

    /** Returns how many more messages the scan may take. */
    final int room() {
        return countMax - arrivals.size();
    }

    /** Admits the arrivals with a command that relies on everything that the queue has read so far. */
    final CompletableFuture<Boolean> admitPastAllRead(List<Long> filtered) {
        return backlog.bypass()
                .plan(seeks, context.now(), List.copyOf(arrivals.values()), filtered)
                .map(command -> context.submit(topic, backlog.id(), command))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }
}
