package io.mq.core.queue;

import io.mq.batch.Record;
import io.mq.batch.RecordCodec;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Lookahead;
import io.mq.core.backlog.Lookahead.Entry;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Place;
import io.mq.core.message.Topic;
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
    private final QueueContext context;
    private final Topic topic;
    private final Map<Place, Optional<QueuedRecord>> records = new HashMap<>();
    private long readBytes;
    private long work;

    SelectionScan(QueueContext context, Topic topic, Backlog backlog, Lookahead lookahead) {
        this.context = context;
        this.topic = topic;
        this.backlog = backlog;
        this.lookahead = lookahead;
    }

    boolean hasBudget() {
        return work < WORK_MAX && readBytes < READ_BYTES_MAX;
    }

    void charge(Selection selection) {
        work += WORK_PER_MESSAGE + selection.selector().text().length();
    }

    /** Returns empty for a damaged or deleted record. */
    Optional<QueuedRecord> read(Entry entry) {
        Optional<QueuedRecord> message = records.computeIfAbsent(
                entry.content(),
                place -> content(entry).map(record -> {
                    readBytes += RecordCodec.weightOf(record) + RECORD_HEAP_BYTES;
                    return new QueuedRecord(
                            topic,
                            backlog.id().partition().partition(),
                            entry.offset(),
                            Instant.ofEpochMilli(entry.appendedAt()),
                            record);
                }));
        work += message.map(QueuedRecord::record)
                .map(record -> record.sizeInBytes() - record.payload().remaining())
                .orElse(0);
        return message;
    }

    private Optional<Record> content(Entry entry) {
        StoredRecords stored = context.records();
        try {
            // Retention may just have moved the record to a side log.
            return stored.content(topic, entry.content())
                    .or(() -> backlog.find(entry.offset())
                            .map(Item::content)
                            .flatMap(moved -> stored.content(topic, moved)));
        } catch (BrokerException e) {
            DamagedRecords.requireDamage(e);
            return Optional.empty();
        }
    }
}
