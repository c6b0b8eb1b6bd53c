package io.mq.core.recover;

import io.mq.core.command.CarriedBatch;
import io.mq.core.command.Command;
import io.mq.core.command.transaction.AbortCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.EncryptPreparedCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionParts.BatchPart;
import io.mq.core.message.Place;
import io.mq.core.state.deduplication.DeduplicationIds;
import io.mq.core.state.deduplication.RememberedId;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.state.transaction.Transactions;
import io.mq.core.state.transaction.TransactorState;
import io.mq.core.state.transaction.Transactors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the batches that a journal's commands append. An instance must see the commands once and in order, because a
 * commit appends the batches of an earlier prepare, and a repeated or fenced transaction appends nothing.
 */
final class JournaledBatches {

    private final Map<String, List<BatchPart>> prepared = new HashMap<>();

    /** Each transactor's highest sequence number in the commands so far. */
    private final Map<Long, Long> sequences = new HashMap<>();

    private final StateImage image;

    private final DeduplicationIds appliedIds = new DeduplicationIds(any -> Optional.empty());

    /** The deduplication ids in the commands so far. Their offsets are unknown. */
    private final DeduplicationIds journaledIds = new DeduplicationIds(any -> Optional.empty());

    /** @param image the state after the applied commands */
    JournaledBatches(StateImage image) {
        this.image = image;
        appliedIds.load(image);
        image.rows(Transactions.ROWS).values().stream()
                .filter(TransactionRow::isPrepared)
                .forEach(row -> prepared.put(row.id(), row.parts().batches()));
    }

    List<CarriedBatch> of(Command<?> command, boolean isApplied) {
        List<CarriedBatch> appended = new ArrayList<>();
        for (CarriedBatch batch : declaredBy(command, isApplied)) {
            if (batch.id().isEmpty() || tryUseId(batch, isApplied)) {
                appended.add(batch);
            }
        }
        return appended;
    }

    /** Returns false if the batch repeats a deduplication id. */
    private boolean tryUseId(CarriedBatch batch, boolean isApplied) {
        long now = batch.batch().appendTimeMillis();
        int topicId = batch.log().topicId();
        RememberedId own = RememberedId.of(batch.id().orElseThrow(), new Place(batch.log(), 0), now);
        Optional<Long> applied = appliedIds.find(topicId, own.id(), now).map(RememberedId::expiresAt);
        Optional<Long> journaled = journaledIds.find(topicId, own.id(), now).map(RememberedId::expiresAt);
        // The end of the window shows which command the state has the id from. An earlier one may have been refused.
        boolean hasAppliedWindow = isApplied && applied.equals(Optional.of(own.expiresAt()));
        boolean isRepeat = hasAppliedWindow
                ? journaled.equals(applied)
                : (journaled.isPresent()
                        || applied.filter(end -> !isApplied || end < own.expiresAt())
                                .isPresent());
        if (!isRepeat) {
            journaledIds.add(own);
        }
        return !isRepeat;
    }

    /** Returns the batches that the command declares, unless the outcome of a transaction decides. */
    private List<CarriedBatch> declaredBy(Command<?> command, boolean isApplied) {
        return switch (command.type()) {
            case TRANSACT -> transact((TransactCommand) command, isApplied);
            case PREPARE -> prepare((PrepareCommand) command, isApplied);
            case DECIDE -> decide((DecideCommand) command);
            case ENCRYPT_PREPARED -> encrypt((EncryptPreparedCommand) command);
            case ABORT -> abort((AbortCommand) command);
            default -> command.traits().batches();
        };
    }

    private List<CarriedBatch> transact(TransactCommand transact, boolean isApplied) {
        return tryUseSequence(transact.header(), isApplied)
                ? committed(transact.parts().batches(), transact.now())
                : List.of();
    }

    private List<CarriedBatch> prepare(PrepareCommand prepare, boolean isApplied) {
        if (tryUseSequence(prepare.header(), isApplied)) {
            prepared.putIfAbsent(prepare.header().id(), prepare.parts().batches());
        }
        return List.of();
    }

    private List<CarriedBatch> decide(DecideCommand decide) {
        List<BatchPart> parts = prepared.remove(decide.id());
        return parts != null && decide.isCommit() ? committed(parts, decide.now()) : List.of();
    }

    private List<CarriedBatch> encrypt(EncryptPreparedCommand encrypt) {
        encrypt.applyTo(prepared.getOrDefault(encrypt.id(), List.of()))
                .ifPresent(parts -> prepared.put(encrypt.id(), parts));
        return List.of();
    }

    private List<CarriedBatch> abort(AbortCommand abort) {
        sequences.merge(abort.transactor(), abort.sequence(), Math::max);
        return List.of();
    }

    private boolean tryUseSequence(TransactionHeader header, boolean isApplied) {
        if (!header.isSequenced()) {
            return true;
        }
        TransactorState known = image.rows(Transactors.LAST).get(header.transactor());
        boolean isNew = header.sequence() > sequences.getOrDefault(header.transactor(), Long.MIN_VALUE)
                && (isApplied || known == null || header.sequence() > known.sequence());
        sequences.merge(header.transactor(), header.sequence(), Math::max);
        return isNew;
    }

    private static List<CarriedBatch> committed(List<BatchPart> parts, long now) {
        List<CarriedBatch> batches = new ArrayList<>();
        for (BatchPart part : parts) {
            CarriedBatch copy = part.copy().carried();
            copy.batch().stampAppendTime(now);
            batches.add(copy);
        }
        return batches;
    }
}
