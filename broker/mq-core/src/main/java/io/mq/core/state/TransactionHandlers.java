package io.mq.core.state;

import static io.mq.core.command.transaction.TransactionStatus.COMMITTED;
import static io.mq.core.command.transaction.TransactionStatus.NOT_FOUND;
import static io.mq.core.command.transaction.TransactionStatus.PREPARED;
import static io.mq.core.command.transaction.TransactionStatus.ROLLED_BACK;

import io.mq.batch.RecordBatch;
import io.mq.core.command.deduplication.AppendOnceCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.EncryptPreparedCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.command.transaction.TransactionParts.BatchPart;
import io.mq.core.command.transaction.TransactionParts.OffsetPart;
import io.mq.core.command.transaction.TransactionResult;
import io.mq.core.command.transaction.TransactionResult.CommittedBatch;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.deduplication.RememberedId;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.transaction.TransactionRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the commands of transactions, and publishes with a deduplication id. Nothing can be undone, so each handler runs all its checks first, and then
 * makes only changes that cannot be refused.
 */
final class TransactionHandlers {

    private final ShardState state;

    TransactionHandlers(ShardState state) {
        this.state = state;
    }

    void addTo(CommandHandlers handlers) {
        handlers.on(TransactCommand.class, this::transact)
                .on(AppendOnceCommand.class, this::appendOnce)
                .on(PrepareCommand.class, this::prepare)
                .on(DecideCommand.class, this::decide)
                .on(ForgetTransactionCommand.class, this::forget)
                .on(EncryptPreparedCommand.class, this::encrypt);
    }

    private TransactionResult transact(TransactCommand command) throws IOException {
        Optional<TransactionResult> early = duplicateOrRefusal(command.header(), command.parts(), command.now());
        if (early.isPresent()) {
            return early.get();
        }
        List<CommittedBatch> batches = commit(command.parts(), command.now());
        store(new TransactionRow(command.header(), COMMITTED, command.now(), false, TransactionParts.NONE));
        return TransactionResult.of(COMMITTED, false, batches);
    }

    private TransactionResult prepare(PrepareCommand command) {
        Optional<TransactionResult> early = duplicateOrRefusal(command.header(), command.parts(), command.now());
        if (early.isPresent()) {
            return early.get();
        }
        store(new TransactionRow(command.header(), PREPARED, command.now(), false, command.parts()));
        command.parts().acks().forEach(acks -> state.backlogs().prepare(acks, command.now()));
        return TransactionResult.of(PREPARED, false, List.of());
    }

    /** Returns the result of a transaction that must not be applied, or empty if it is new and passes all checks. */
    private Optional<TransactionResult> duplicateOrRefusal(TransactionHeader header, TransactionParts parts, long now) {
        Optional<TransactionResult> duplicate = findDuplicate(header);
        if (duplicate.isPresent()) {
            return duplicate;
        }
        try {
            requireUnusedXid(header);
            parts.batches().forEach(part -> state.logs().require(part.log().main()));
            parts.acks().forEach(state.backlogs()::requireLeased);
            parts.offsets().forEach(part -> state.offsets().requireCommittable(part.toCommand(now)));
            parts.offsets().forEach(this::requireUnprocessed);
        } catch (BrokerException refusal) {
            // Use up the number, so that a delayed copy of this transaction cannot commit after the refusal.
            state.transactors().update(header, ROLLED_BACK, now);
            return Optional.of(TransactionResult.refused(refusal));
        }
        // These refusals leave the number unused, because a retry is encrypted anew and can commit.
        requireStorable(parts.batches());
        parts.offsets().forEach(part -> state.offsets().requireStorable(part.partition(), part.metadata()));
        return Optional.empty();
    }

    private Optional<TransactionResult> findDuplicate(TransactionHeader header) {
        return state.transactions()
                .find(header.id())
                .map(row -> TransactionResult.duplicate(row.status(), row.isHeuristic()))
                .or(() -> state.transactors()
                        .statusOf(header.transactor(), header.sequence())
                        .filter(status -> header.isSequenced())
                        .map(status -> TransactionResult.duplicate(status, false)));
    }

    private void requireUnusedXid(TransactionHeader header) {
        if (header.isCoordinator()
                && state.transactions().findByXid(header.xid()).isPresent()) {
            throw BrokerException.of(
                    Reason.TRANSACTION_EXISTS,
                    "another transaction has the XA id '%s'; finish that one, or use a new id".formatted(header.xid()),
                    Map.of("xid", header.xid()));
        }
    }

    /**
     * A full disk keeps new generations out of the journal, so a partition's old and new owner may both pass the
     * generation check. This check lets only one of them commit a message.
     */
    private void requireUnprocessed(OffsetPart part) {
        if (part.firstOffset().isEmpty()) {
            return;
        }
        long first = part.firstOffset().getAsLong();
        long committed = state.offsets()
                .find(part.group(), part.partition())
                .map(GroupOffset::offset)
                .orElse(0L);
        if (committed > first || state.transactions().hasPreparedOffsetAbove(part.group(), part.partition(), first)) {
            throw BrokerException.of(
                    Reason.COMMIT_FENCED,
                    "another commit already covers offset %d of partition %d, so the transaction was rolled back; join the group again to continue at its committed offset"
                            .formatted(first, part.partition().partition()),
                    Map.of("consumer_group", part.group()));
        }
    }

    private void requireStorable(List<BatchPart> batches) {
        batches.forEach(part -> state.keys().requireStorable(part.log().topicId(), part.batch()));
    }

    private TransactionResult decide(DecideCommand command) throws IOException {
        TransactionRow row = state.transactions().find(command.id()).orElse(null);
        if (row == null) {
            return TransactionResult.duplicate(NOT_FOUND, false);
        }
        if (!row.isPrepared()) {
            return TransactionResult.duplicate(row.status(), row.isHeuristic());
        }
        TransactionParts parts = row.parts();
        List<CommittedBatch> batches = List.of();
        if (command.isCommit()) {
            requireStorable(parts.batches());
            // Appending stamps a batch in place, while a checkpoint may be writing the row's bytes.
            batches = commit(
                    parts.withBatches(
                            parts.batches().stream().map(BatchPart::copy).toList()),
                    command.now());
        } else {
            parts.acks().forEach(acks -> state.backlogs().rollBack(acks, command.now()));
        }
        TransactionStatus status = command.isCommit() ? COMMITTED : ROLLED_BACK;
        boolean isHeuristic = command.isHeuristic() && row.header().isCoordinator();
        store(new TransactionRow(row.header(), status, command.now(), isHeuristic, TransactionParts.NONE));
        return TransactionResult.of(status, isHeuristic, batches);
    }

    private List<CommittedBatch> commit(TransactionParts parts, long now) throws IOException {
        List<CommittedBatch> committed = new ArrayList<>(parts.batches().size());
        for (BatchPart part : parts.batches()) {
            part.batch().stampAppendTime(now);
            committed.add(append(part));
        }
        parts.acks().forEach(acks -> state.backlogs().commit(acks, now));
        parts.offsets().forEach(part -> state.offsets().commitChecked(part.toCommand(now)));
        return committed;
    }

    private CommittedBatch appendOnce(AppendOnceCommand command) throws IOException {
        state.logs().require(command.part().log().main());
        requireStorable(List.of(command.part()));
        return append(command.part());
    }

    private CommittedBatch append(BatchPart part) throws IOException {
        RecordBatch batch = part.batch();
        long now = batch.appendTimeMillis();
        Topic topic = state.catalog().require(part.log().topicId());
        Optional<RememberedId> first =
                part.id().flatMap(id -> state.deduplicationIds().find(topic.id(), id.id(), now));
        if (first.isPresent()) {
            return CommittedBatch.duplicateOf(first.get().place());
        }
        long baseOffset = state.logs().appendChecked(topic, part.log(), batch);
        if (part.log().isSide()) {
            state.delayIndexes().add(part.log(), baseOffset, batch.count(), part.dueAt());
        }
        part.id()
                .ifPresent(id ->
                        state.deduplicationIds().add(RememberedId.of(id, new Place(part.log(), baseOffset), now)));
        return new CommittedBatch(part.log(), baseOffset, batch.count(), batch.sizeInBytes());
    }

    private void store(TransactionRow row) {
        state.transactions().update(row);
        state.transactors().update(row.header(), row.status(), row.since());
    }

    private boolean forget(ForgetTransactionCommand command) {
        TransactionRow row = state.transactions().find(command.id()).orElse(null);
        if (row == null || row.isPrepared()) {
            return false;
        }
        TransactionRow rest = switch (command.scope()) {
            case PARTICIPANTS ->
                new TransactionRow(
                        row.header().withoutParticipants(), row.status(), row.since(), row.isHeuristic(), row.parts());
            case HEURISTIC -> new TransactionRow(row.header(), row.status(), row.since(), false, row.parts());
        };
        state.transactions().update(rest);
        return !rest.equals(row);
    }

    private boolean encrypt(EncryptPreparedCommand command) {
        Optional<TransactionRow> encrypted = state.transactions()
                .find(command.id())
                .flatMap(row -> command.applyTo(row.parts().batches())
                        .map(row.parts()::withBatches)
                        .map(row::with));
        encrypted.ifPresent(row -> {
            requireStorable(row.parts().batches().stream()
                    .filter(part -> part.batch().isEncrypted())
                    .toList());
            state.transactions().update(row);
        });
        return encrypted.isPresent();
    }
}
