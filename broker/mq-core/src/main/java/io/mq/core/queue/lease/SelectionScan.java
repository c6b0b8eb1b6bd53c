package io.mq.core.queue.lease;

import io.mq.batch.Record;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Lookahead;
import io.mq.core.backlog.Lookahead.Entry;
import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.PendingRecords;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.QueuedRecord;
import io.mq.core.queue.context.StoredRecords;
import io.mq.core.read.ReadResult;
import io.mq.core.storage.cache.SegmentNotCachedException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the records that the {@link SelectionIndex}es of a partition need in one round of planning. Each record is
 * read once, and the round has a budget, so that a long backlog does not monopolize a delivery thread.
 */
final class SelectionScan {
    /** Bounds the records in memory. Twice the size of an admission, so that one round normally covers it. */
    private static final int READ_BYTES_MAX = 2 << 20;

    private static final int RECORD_HEAP_BYTES = 300;

    /** The work per round, in characters of selectors and headers. About 10,000 typical tests. */
    private static final int WORK_MAX = 4 << 20;

    private static final int WORK_PER_MESSAGE = 64;

    final Backlog backlog;
    final Lookahead lookahead;

    /** The number of repairs of the partition before this round. */
    final long repairs;

    /** A message that was admitted with its append is unreadable while a full disk keeps it out of its segment. */
    final long readableEnd;

    private final QueueContext context;
    private final Topic topic;
    private final PendingRecords pending;
    private final Map<Place, ReadResult<QueuedRecord>> records = new HashMap<>();
    private long readBytes;
    private long work;
    private Optional<SegmentNotCachedException> download = Optional.empty();

    SelectionScan(QueueContext context, Topic topic, Backlog backlog, Lookahead lookahead, PendingRecords pending) {
        this.context = context;
        this.topic = topic;
        this.backlog = backlog;
        this.lookahead = lookahead;
        this.pending = pending;
        this.readableEnd = context.intake().unread(backlog.id(), 0, pending);
        this.repairs = context.state()
                .log(backlog.id().partition())
                .map(log -> log.damage().repairs())
                .orElse(0L);
    }

    boolean hasBudget() {
        return work < WORK_MAX && readBytes < READ_BYTES_MAX;
    }

    void charge(Selection selection) {
        work += WORK_PER_MESSAGE + selection.selector().cost();
    }

    /** Returns the download that the latest unfinished read needs. */
    Optional<SegmentNotCachedException> findDownload() {
        return download;
    }

    ReadResult<QueuedRecord> read(Entry entry) {
        ReadResult<QueuedRecord> message = records.computeIfAbsent(
                entry.content(),
                place -> content(entry).map(record -> {
                    readBytes += record.heapBytes() + RECORD_HEAP_BYTES;
                    return new QueuedRecord(
                            topic,
                            backlog.id().partition().partition(),
                            entry.offset(),
                            Instant.ofEpochMilli(entry.appendedAt()),
                            record);
                }));
        if (message.isDownloading()) {
            download = message.findDownload();
            return message;
        }
        work += message.unlessDamaged()
                .map(QueuedRecord::record)
                .map(record -> record.sizeInBytes() - record.payload().remaining())
                .orElse(0);
        return message;
    }

    /** Returns the first offset that an index cannot examine in this round. */
    long end() {
        return Math.min(lookahead.end(), readableEnd);
    }

    /** Caches a header digest in the backlog, unless another message may yet get the entry's offset. */
    void remember(Entry entry, int headerDigest) {
        if (!pending.contains(entry.offset())) {
            lookahead.remember(entry.offset(), headerDigest);
        }
    }

    private ReadResult<Record> content(Entry entry) {
        if (pending.contains(entry.offset())) {
            return pending.read(entry.offset()).map(StoredRecords.Stored::record);
        }
        StoredRecords stored = context.records();
        ReadResult<Record> content = stored.content(topic, entry.content());
        if (!content.isGone()) {
            return content;
        }
        // Retention may just have moved the record to a side log.
        return backlog.items()
                .find(entry.offset())
                .map(moved -> stored.content(topic, moved.content()))
                .orElse(content);
    }
}
