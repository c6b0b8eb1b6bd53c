package io.mq.core.broker.transaction;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.message.Bounds;
import io.mq.core.message.Due;
import io.mq.core.message.topic.DeduplicationId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A whole transaction, as a client sends it.
 *
 * @param id empty if the client does not need to resolve a lost response
 * @param coordinator the shard that replaces that of partition 0, if the first part is a publish without a partition
 */
public record TransactionRequest(
        Optional<RequestId> id,
        List<Publish> publishes,
        List<Acks> acks,
        List<Offset> offsets,
        OptionalInt coordinator) {

    /** Bounds the time for which one transaction occupies the thread that applies commands. */
    private static final int ENTRIES_MAX = 1000;

    /** The most plain messages, and the most acks. Both take far more heap than their size in the request. */
    private static final int MESSAGES_MAX = 10_000;

    /** The estimated heap size of a message, a name or a token, without its content. */
    private static final int ELEMENT_BYTES = 200;

    public TransactionRequest {
        // A message with a deduplication id needs an entry of its own.
        boolean hasIds = publishes.stream().anyMatch(each -> each.deduplicationId.isPresent());
        requireAtMost("publishes", publishes.size(), hasIds ? MESSAGES_MAX : ENTRIES_MAX);
        requireAtMost("acks", acks.size(), ENTRIES_MAX);
        requireAtMost("offsets", offsets.size(), ENTRIES_MAX);
        requireAtMost(
                "messages",
                publishes.stream().mapToInt(each -> each.records.size()).sum(),
                MESSAGES_MAX);
        requireAtMost(
                "tokens", acks.stream().mapToInt(each -> each.tokens.size()).sum(), MESSAGES_MAX);
    }

    public TransactionRequest(Optional<RequestId> id, List<Publish> publishes, List<Acks> acks, List<Offset> offsets) {
        this(id, publishes, acks, offsets, OptionalInt.empty());
    }

    /** Counts all text, because a request may wait before its names and tokens are validated. */
    long heapBytes() {
        long bytes = 0;
        for (Publish each : publishes) {
            bytes += heapBytes(each.topic)
                    + each.batch.map(RecordBatch::sizeInBytes).orElse(0);
            bytes += each.records.stream()
                    .mapToLong(record -> ELEMENT_BYTES + (long) RecordCodec.weightOf(record))
                    .sum();
        }
        for (Acks each : acks) {
            bytes += heapBytes(each.topic) + heapBytes(each.group);
            bytes += each.tokens.stream().mapToLong(token -> heapBytes(token)).sum();
        }
        for (Offset each : offsets) {
            bytes += heapBytes(each.topic) + heapBytes(each.group) + heapBytes(each.metadata);
        }
        return bytes;
    }

    private static long heapBytes(String text) {
        return ELEMENT_BYTES + 2L * text.length();
    }

    private static void requireAtMost(String field, int count, int max) {
        if (count > max) {
            throw Bounds.invalid(
                    field,
                    "may have at most %d entries in one transaction, found %d; commit more often"
                            .formatted(max, count));
        }
    }

    /**
     * Either plain messages or an encoded batch.
     *
     * @param partition empty to choose by key or round-robin
     */
    public record Publish(
            String topic,
            OptionalInt partition,
            List<Record> records,
            Optional<RecordBatch> batch,
            Due due,
            Optional<DeduplicationId> deduplicationId) {
        public Publish(
                String topic, OptionalInt partition, List<Record> records, Optional<RecordBatch> batch, Due due) {
            this(topic, partition, records, batch, due, Optional.empty());
        }

        public Publish {
            if (records.isEmpty() == batch.isEmpty()) {
                throw Bounds.invalid("publishes", "must each have either messages or a batch");
            }
            if (batch.isPresent() && batch.get().producerId() != 0) {
                throw Bounds.invalid(
                        "batch", "must have no producer_id in a transaction: the transaction's id prevents duplicates");
            }
        }

        public int count() {
            return batch.map(RecordBatch::count).orElse(records.size());
        }

        public long sizeInBytes() {
            return batch.isPresent()
                    ? batch.get().sizeInBytes()
                    : records.stream().mapToLong(Record::sizeInBytes).sum();
        }
    }

    public record Acks(String topic, String group, List<String> tokens) {}

    /**
     * @param generation the generation of the consumer's assignment; empty for a consumer that knows none
     * @param firstOffset the first message that the transaction has processed
     */
    public record Offset(
            String topic,
            String group,
            int partition,
            long offset,
            OptionalLong generation,
            OptionalLong firstOffset,
            String metadata) {

        public Offset {
            if (generation.isPresent() && firstOffset.isEmpty()) {
                throw Bounds.invalid("first_offset", "must be set together with a generation");
            }
            if (firstOffset.isPresent() && (firstOffset.getAsLong() < 0 || firstOffset.getAsLong() > offset)) {
                throw Bounds.invalid(
                        "first_offset", "must be between 0 and the offset to commit, %d".formatted(offset));
            }
        }
    }
}
