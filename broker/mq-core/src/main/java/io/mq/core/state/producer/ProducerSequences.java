package io.mq.core.state.producer;

import io.mq.batch.RecordBatch;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The sequence state of an idempotent producer in one partition, used to distinguish a new batch from a retry. Sequence
 * numbers count records, start at 0 and wrap around at 2^32.
 *
 * <p>Based on KIP-98, "Exactly Once Delivery". Unlike in Kafka, sequences continue across epochs, so a restarted
 * producer can safely resend batches whose outcome is unknown.
 *
 * @param nextSequence the base sequence that the next batch must have
 * @param recent the most recent batches, oldest first, at most {@link #RECENT_MAX}
 */
public record ProducerSequences(int nextSequence, List<StoredBatch> recent) {

    /**
     * The number of recent batches that are remembered to detect duplicates. A producer may safely have this many
     * batches in flight per partition.
     */
    public static final int RECENT_MAX = 16;

    /** The stored size of a recent batch: base sequence (4 bytes), count (4) and base offset (8). */
    static final int BATCH_BYTES = 16;

    static final ProducerSequences NONE = new ProducerSequences(0, List.of());

    /** The sequence range and base offset of a stored batch. */
    public record StoredBatch(int baseSequence, int count, long baseOffset) {}

    /** Identifies a sequence state by producer and partition. */
    public record Key(long producerId, PartitionId partition) {}

    public ProducerSequences {
        recent = List.copyOf(recent);
    }

    static ProducerSequences decode(int nextSequence, byte[] recent) {
        List<StoredBatch> batches = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(recent); in.hasRemaining(); ) {
            batches.add(new StoredBatch(in.getInt(), in.getInt(), in.getLong()));
        }
        return new ProducerSequences(nextSequence, batches);
    }

    byte[] encodeRecent() {
        ByteBuffer bytes = ByteBuffer.allocate(recent.size() * BATCH_BYTES);
        for (StoredBatch batch : recent) {
            bytes.putInt(batch.baseSequence()).putInt(batch.count()).putLong(batch.baseOffset());
        }
        return bytes.array();
    }

    /**
     * Checks a batch's sequence number.
     *
     * @return empty if this is the next expected batch, or the base offset of the original if it is a duplicate
     * @throws BrokerException with {@link Reason#SEQUENCE_GAP} or {@link Reason#SEQUENCE_FORGOTTEN} otherwise
     */
    OptionalLong findDuplicate(RecordBatch batch) {
        int sequence = batch.baseSequence();
        if (sequence == nextSequence) {
            return OptionalLong.empty();
        }
        OptionalLong original = findRecent(batch);
        if (original.isPresent()) {
            return original;
        }
        // Sequence numbers wrap around, so compare them by their signed difference.
        int ahead = sequence - nextSequence;
        if (ahead < 0 && ahead + batch.count() <= 0) {
            throw refusal(
                    Reason.SEQUENCE_FORGOTTEN,
                    "base_sequence %s was already stored more than %d batches ago, and its offset is no longer known; continue with %s",
                    sequence);
        }
        throw refusal(
                Reason.SEQUENCE_GAP,
                "base_sequence: found %s, which matches neither the next batch nor one of the last %d; send the batches in order, starting at %s",
                sequence);
    }

    /** Returns the base offset of the recent batch that has the same sequence numbers. */
    OptionalLong findRecent(RecordBatch batch) {
        return recent.stream()
                .filter(stored -> stored.baseSequence == batch.baseSequence() && stored.count == batch.count())
                .mapToLong(StoredBatch::baseOffset)
                .findFirst();
    }

    private BrokerException refusal(Reason reason, String text, int sequence) {
        String next = Integer.toUnsignedString(nextSequence);
        return BrokerException.of(
                reason,
                text.formatted(Integer.toUnsignedString(sequence), RECENT_MAX, next),
                Map.of("next_sequence", next));
    }

    ProducerSequences with(RecordBatch batch) {
        StoredBatch[] more = new StoredBatch[Math.min(RECENT_MAX, recent.size() + 1)];
        int kept = more.length - 1;
        for (int i = 0; i < kept; i++) {
            more[i] = recent.get(recent.size() - kept + i);
        }
        more[kept] = new StoredBatch(batch.baseSequence(), batch.count(), batch.baseOffset());
        return new ProducerSequences(batch.baseSequence() + batch.count(), List.of(more));
    }
}
