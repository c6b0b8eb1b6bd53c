package io.mq.core.broker.recover;

import io.mq.batch.RecordBatch;
import io.mq.core.command.AbortCommand;
import io.mq.core.command.AppendCommand;
import io.mq.core.command.Command;
import io.mq.core.command.CopyMessagesCommand;
import io.mq.core.command.DecideCommand;
import io.mq.core.command.EncryptPreparedCommand;
import io.mq.core.command.PrepareCommand;
import io.mq.core.command.ScheduleCommand;
import io.mq.core.command.StoreDueTimesCommand;
import io.mq.core.command.TransactCommand;
import io.mq.core.command.TransactionHeader;
import io.mq.core.command.TransactionParts.BatchPart;
import io.mq.core.command.UnscheduleCommand;
import io.mq.core.message.PartitionId;
import io.mq.core.state.StateImage;
import io.mq.core.state.TransactionRow;
import io.mq.core.state.Transactions;
import io.mq.core.state.TransactorState;
import io.mq.core.state.Transactors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Finds the batches that a journal's commands append. An instance must see the commands once and in order, because a
 * commit appends the batches of an earlier prepare, and a repeated or fenced transaction appends nothing.
 */
final class JournaledBatches {

    /** @param dueAt when the messages are due, if the command schedules them */
    record JournaledBatch(PartitionId log, RecordBatch batch, OptionalLong dueAt) {}

    private final Map<String, List<BatchPart>> prepared = new HashMap<>();

    /** Each transactor's highest sequence number in the commands so far. */
    private final Map<Long, Long> sequences = new HashMap<>();

    private final StateImage image;

    /** @param image the state after the applied commands */
    JournaledBatches(StateImage image) {
        this.image = image;
        image.rows(Transactions.ROWS).values().stream()
                .filter(TransactionRow::isPrepared)
                .forEach(row -> prepared.put(row.id(), row.parts().batches()));
    }

    List<JournaledBatch> of(Command<?> command, boolean isApplied) {
        if (command instanceof AppendCommand append) {
            return one(append.partition(), append.batch());
        } else if (command instanceof ScheduleCommand schedule) {
            return List.of(new JournaledBatch(schedule.log(), schedule.batch(), OptionalLong.of(schedule.dueAt())));
        } else if (command instanceof StoreDueTimesCommand times) {
            return one(times.log(), times.batch());
        } else if (command instanceof CopyMessagesCommand copy) {
            return one(copy.target(), copy.batch());
        } else if (command instanceof UnscheduleCommand due) {
            return due.batch().map(batch -> one(due.partition(), batch)).orElse(List.of());
        }
        return ofTransaction(command, isApplied);
    }

    private static List<JournaledBatch> one(PartitionId log, RecordBatch batch) {
        return List.of(new JournaledBatch(log, batch, OptionalLong.empty()));
    }

    private List<JournaledBatch> ofTransaction(Command<?> command, boolean isApplied) {
        if (command instanceof TransactCommand transact && tryUseSequence(transact.header(), isApplied)) {
            return committed(transact.parts().batches(), transact.now());
        } else if (command instanceof DecideCommand decide) {
            List<BatchPart> parts = prepared.remove(decide.id());
            return parts != null && decide.isCommit() ? committed(parts, decide.now()) : List.of();
        } else if (command instanceof PrepareCommand prepare && tryUseSequence(prepare.header(), isApplied)) {
            prepared.putIfAbsent(prepare.header().id(), prepare.parts().batches());
        } else if (command instanceof EncryptPreparedCommand encrypt) {
            encrypt.applyTo(prepared.getOrDefault(encrypt.id(), List.of()))
                    .ifPresent(parts -> prepared.put(encrypt.id(), parts));
        } else if (command instanceof AbortCommand abort) {
            sequences.merge(abort.transactor(), abort.sequence(), Math::max);
        }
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

    private static List<JournaledBatch> committed(List<BatchPart> parts, long now) {
        List<JournaledBatch> batches = new ArrayList<>();
        for (BatchPart part : parts) {
            RecordBatch batch = part.copy().batch();
            batch.stampAppendTime(now);
            batches.add(new JournaledBatch(
                    part.log(), batch, part.log().isSide() ? OptionalLong.of(part.dueAt()) : OptionalLong.empty()));
        }
        return batches;
    }
}
