package io.mq.core.broker.transaction;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of a committed transaction.
 *
 * @param isDuplicate whether an earlier request with the same id had committed it
 * @param stored empty for a duplicate, and if a participant has not confirmed its commit yet
 */
public record TransactionReceipt(boolean isDuplicate, List<Stored> stored, Instant time) {

    /**
     * Where a batch was stored.
     *
     * @param index the position in {@link TransactionRequest#publishes}
     * @param baseOffset -1 for scheduled messages
     * @param isDuplicate whether the position is that of an earlier publish with the same deduplication id
     */
    public record Stored(
            int index, int topicId, int partition, long baseOffset, Optional<String> scheduleId, boolean isDuplicate) {}
}
