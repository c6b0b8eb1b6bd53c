package io.mq.core.broker.transaction;

import io.mq.core.broker.publish.Published;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.command.transaction.TransactionResult;
import io.mq.core.message.Place;
import io.mq.core.message.ScheduleId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A validated transaction, divided among the shards.
 *
 * @param parts the work of each shard, by shard number. The coordinator has an entry, which may be empty.
 * @param batches where each batch is in {@code parts}, in request order
 */
record TransactionPlan(int coordinator, Map<Integer, TransactionParts> parts, List<PlannedBatch> batches) {

    /**
     * @param index the position in {@link TransactionRequest#publishes}
     * @param position the position among the shard's batches
     * @param earlier where another shard has a message with the batch's deduplication id. The batch is then in no part.
     */
    record PlannedBatch(int index, int shard, int position, Optional<Place> earlier) {}

    List<Integer> participants() {
        return parts.size() == 1
                ? List.of()
                : parts.keySet().stream().filter(shard -> shard != coordinator).toList();
    }

    /** Returns where the batches were stored, or an empty list unless the results report all of them. */
    List<TransactionReceipt.Stored> stored(Map<Integer, TransactionResult> results) {
        List<TransactionReceipt.Stored> stored = new ArrayList<>(batches.size());
        for (PlannedBatch planned : batches) {
            TransactionResult result = results.get(planned.shard);
            if (result == null
                    || result.batches().size()
                            != parts.get(planned.shard).batches().size()) {
                return List.of();
            }
            TransactionResult.CommittedBatch batch = planned.earlier
                    .map(TransactionResult.CommittedBatch::duplicateOf)
                    .orElseGet(() -> result.batches().get(planned.position));
            boolean isScheduled = batch.log().isSide();
            stored.add(new TransactionReceipt.Stored(
                    planned.index,
                    batch.log().topicId(),
                    batch.log().main().partition(),
                    isScheduled ? Published.NO_OFFSET : batch.baseOffset(),
                    isScheduled ? Optional.of(ScheduleId.of(batch.place())) : Optional.empty(),
                    batch.isDuplicate()));
        }
        return stored;
    }
}
