package io.mq.core.broker.publish;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.message.Bounds;
import io.mq.core.message.topic.Topic;
import io.mq.core.read.BatchRecords;

/** Checks what a compacted topic requires of its messages: a key, and no expiry. */
final class CompactedRecords {

    private CompactedRecords() {}

    static void requireValid(Topic topic, Record record) {
        if (record.key().isEmpty()) {
            throw Bounds.invalid(
                    "key", "is missing, but topic '%s' is compacted; give every message a key".formatted(topic.name()));
        }
        if (record.lastHeaderValue(Record.TTL_HEADER) != null
                || record.lastHeaderValue(Record.EXPIRES_HEADER) != null) {
            throw Bounds.invalid(
                    "ttl",
                    "is not allowed, because topic '%s' is compacted; publish a tombstone to delete a key"
                            .formatted(topic.name()));
        }
    }

    /** @param batch a batch whose records are known to be well-formed */
    static void requireValid(Topic topic, RecordBatch batch) {
        var _ = BatchRecords.anyMatch(batch, record -> {
            requireValid(topic, RecordCodec.decodeCompactly(record));
            return false;
        });
    }
}
