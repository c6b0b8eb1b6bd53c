package io.mq.core.command.transaction;

import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import java.util.List;
import java.util.Optional;

/**
 * The result of a command that commits, prepares or decides a transaction.
 *
 * @param status the transaction's status after the command
 * @param isDuplicate whether the command changed nothing, because an earlier command had determined the status
 * @param isHeuristic whether an operator forced the decision
 * @param batches the batches that this command appended, in the order of the parts
 * @param refusal the failed check, if that is why this command rolled the transaction back
 */
public record TransactionResult(
        TransactionStatus status,
        boolean isDuplicate,
        boolean isHeuristic,
        List<CommittedBatch> batches,
        Optional<BrokerException> refusal) {

    /** @param log the partition, or the side log of a scheduled batch */
    public record CommittedBatch(PartitionId log, long baseOffset, int count, int bytes) {
        /** Stands for a batch that was left out, because its deduplication id belongs to the messages at a place. */
        public static CommittedBatch duplicateOf(Place first) {
            return new CommittedBatch(first.log(), first.offset(), 0, 0);
        }

        public boolean isDuplicate() {
            return count == 0;
        }

        public Place place() {
            return new Place(log, baseOffset);
        }
    }

    public static TransactionResult of(TransactionStatus status, boolean isHeuristic, List<CommittedBatch> batches) {
        return new TransactionResult(status, false, isHeuristic, batches, Optional.empty());
    }

    public static TransactionResult duplicate(TransactionStatus status, boolean isHeuristic) {
        return new TransactionResult(status, true, isHeuristic, List.of(), Optional.empty());
    }

    public static TransactionResult refused(BrokerException refusal) {
        return new TransactionResult(TransactionStatus.ROLLED_BACK, false, false, List.of(), Optional.of(refusal));
    }
}
