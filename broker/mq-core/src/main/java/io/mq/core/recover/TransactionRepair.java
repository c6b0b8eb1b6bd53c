package io.mq.core.recover;

import io.mq.batch.RecordBatch;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.message.PartitionId;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.state.ShardState;
import io.mq.core.state.log.Logs;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.state.transaction.Transactions;
import io.mq.core.storage.LogState;
import java.util.Collection;
import java.util.Map;
import java.util.function.Predicate;

/** Makes a shard's transactions consistent with its repaired logs and queues, so that each can still be decided. */
final class TransactionRepair {

    private final ShardDraft shard;
    private final RecoveryReport report;

    TransactionRepair(ShardDraft shard, RecoveryReport report) {
        this.shard = shard;
        this.report = report;
    }

    /** Drops the prepared parts whose log, key or offset is lost. The table of logs must already be repaired. */
    void dropLostParts(Predicate<RecordBatch> hasKey) {
        Map<PartitionId, LogState> logs = shard.image().rows(Logs.LOGS);
        shard.edit(
                Transactions.ROWS,
                rows -> rows.replaceAll((id, row) -> {
                    TransactionParts parts = row.parts().withoutPartitions(log -> !logs.containsKey(log));
                    TransactionParts kept = new TransactionParts(
                            parts.batches().stream()
                                    .filter(part -> hasKey.test(part.batch()))
                                    .toList(),
                            parts.acks(),
                            parts.offsets().stream()
                                    .filter(part -> part.offset()
                                            <= logs.get(part.partition()).end())
                                    .toList());
                    if (kept.count() < row.parts().count()) {
                        report.lost("Parts of the prepared transaction '%s', whose topic, key or offsets are lost."
                                .formatted(
                                        row.header().xid().isEmpty()
                                                ? id
                                                : row.header().xid()));
                    }
                    return row.with(kept);
                }));
    }

    /** Frees the messages that a lost transaction holds, and reports what the operator has to check. */
    void finish(ShardState state) {
        Collection<TransactionRow> rows = state.transactions().all();
        state.backlogs()
                .rollBackAllExcept(
                        rows.stream()
                                .flatMap(row -> row.parts().acks().stream())
                                .toList(),
                        group -> state.groups()
                                .settings(group)
                                .orElse(GroupSettings.DEFAULTS)
                                .retries());
        if (!shard.isComplete() && state.transactors().size() > 0) {
            report.lost(
                    "Shard %d: the atomicity of recent transactions. Their messages may be kept without their acks and offsets, even if the broker had refused the transaction."
                            .formatted(shard.number()));
        }
        if (rows.stream()
                .anyMatch(row -> !row.header().isCoordinator()
                        || !row.header().participants().isEmpty())) {
            report.found(
                    "Transactions across shards were in progress. If this node had not received all their commands, they take effect in only some shards.");
        }
        if (rows.stream()
                .anyMatch(row -> row.isPrepared() && !row.header().xid().isEmpty())) {
            report.todo(
                    "Check the prepared transactions with 'mq transaction list' before their transaction managers connect. Their decisions may be lost.");
        }
    }
}
