package io.mq.core.recover;

import io.mq.core.command.CarriedBatch;
import io.mq.core.command.Command;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.EncryptPreparedCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionParts.BatchPart;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.state.transaction.Transactions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the batches that a journal's commands offer to the logs, whether they were stored or refused. An instance must
 * see the commands once and in order, because a commit offers the batches of an earlier prepare.
 */
final class JournaledBatches {

    /** The batches of undecided transactions, latest first. A repeated prepare and encryption each add a version. */
    private final Map<String, List<List<BatchPart>>> prepared = new HashMap<>();

    /** @param isSuperseded whether its transaction has a later version, which a commit has probably stored instead */
    record Offered(CarriedBatch carried, boolean isSuperseded) {}

    /** @param image the state after the applied commands */
    JournaledBatches(StateImage image) {
        image.rows(Transactions.ROWS).values().stream()
                .filter(TransactionRow::isPrepared)
                .forEach(row -> addVersion(row.id(), row.parts().batches()));
    }

    /** Returns empty for a commit whose prepare is lost, which may have offered anything. */
    Optional<List<Offered>> of(Command<?> command) {
        if (command instanceof TransactCommand transact) {
            return Optional.of(committed(List.of(transact.parts().batches()), transact.now()));
        }
        if (command instanceof DecideCommand decide) {
            Optional<List<List<BatchPart>>> versions = Optional.ofNullable(prepared.remove(decide.id()));
            return decide.isCommit() ? versions.map(all -> committed(all, decide.now())) : Optional.of(List.of());
        }
        if (command instanceof PrepareCommand prepare) {
            addVersion(prepare.header().id(), prepare.parts().batches());
            return Optional.of(List.of());
        }
        if (command instanceof EncryptPreparedCommand encrypt && prepared.containsKey(encrypt.id())) {
            encrypt.applyTo(prepared.get(encrypt.id()).get(0)).ifPresent(parts -> addVersion(encrypt.id(), parts));
        }
        return Optional.of(command.traits().batches().stream()
                .map(batch -> new Offered(batch, false))
                .toList());
    }

    private void addVersion(String id, List<BatchPart> parts) {
        List<List<BatchPart>> versions = prepared.computeIfAbsent(id, first -> new ArrayList<>());
        if (!versions.contains(parts)) {
            versions.add(0, parts);
        }
    }

    private static List<Offered> committed(List<List<BatchPart>> versions, long now) {
        List<Offered> batches = new ArrayList<>();
        for (int age = 0; age < versions.size(); age++) {
            for (BatchPart part : versions.get(age)) {
                CarriedBatch copy = part.copy().carried();
                copy.batch().stampAppendTime(now);
                batches.add(new Offered(copy, age > 0));
            }
        }
        return batches;
    }
}
