package io.mq.core.state;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.command.Command;
import io.mq.core.command.transaction.AbortCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.EncryptPreparedCommand;
import io.mq.core.command.transaction.ExpireTransactorsCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand.Scope;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.command.transaction.TransactionParts.Ack;
import io.mq.core.command.transaction.TransactionParts.AckPart;
import io.mq.core.command.transaction.TransactionParts.BatchPart;
import io.mq.core.command.transaction.TransactionParts.OffsetPart;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.SideLogKind;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.DeduplicationId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;

/** Generates transaction commands. The random ones ack the leases that {@link QueueCommandMix} grants. */
public final class TransactionCommandMix {

    private TransactionCommandMix() {}

    /** Returns the header of a single-shard XA transaction of transactor 1, with the id "t" plus the sequence. */
    public static TransactionHeader header(long sequence, Integer... participants) {
        return new TransactionHeader(
                "t" + sequence, 1, sequence, "x" + sequence, "", Optional.empty(), List.of(participants));
    }

    /** Returns parts that append one message to each log. */
    public static TransactionParts publishing(String payload, PartitionId... logs) {
        return TransactionParts.NONE.withBatches(Stream.of(logs)
                .map(log -> new BatchPart(log, 0, RecordBatch.of(List.of(Records.record(payload)))))
                .toList());
    }

    /** Returns one command of each kind. They use few ids, so that they often affect the same transaction. */
    public static List<Command<?>> of(Random random, QueueId queue, long now, long sequence, RecordBatch batch) {
        String id = "t" + random.nextInt(3);
        long transactor = random.nextInt(3);
        TransactionHeader coordinator = new TransactionHeader(
                id, transactor, sequence, "x" + random.nextInt(4), "Zoë", Optional.empty(), sometimes(random, 1));
        TransactionHeader header = random.nextInt(4) == 0 ? coordinator.forParticipants(1) : coordinator;
        PartitionId partition = queue.partition();
        OptionalLong generation = random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(2);
        TransactionParts parts = new TransactionParts(
                List.of(new BatchPart(
                        random.nextInt(4) == 0 ? partition.side(SideLogKind.HOUR) : partition,
                        now,
                        batch,
                        Optional.of(new DeduplicationId.Windowed(new DeduplicationId(1, 2), 1000))
                                .filter(any -> random.nextBoolean()))),
                sometimes(
                        random,
                        new AckPart(queue, RetryPolicy.DEFAULTS, List.of(new Ack(random.nextInt(4), Long.MIN_VALUE)))),
                sometimes(
                        random,
                        new OffsetPart(
                                "g1",
                                partition,
                                random.nextInt(9),
                                "日本",
                                generation,
                                random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(random.nextInt(9)))));
        return List.of(
                new TransactCommand(header, now, parts),
                new PrepareCommand(header, now, parts),
                new DecideCommand(id, random.nextBoolean(), random.nextInt(6) == 0, now),
                new AbortCommand(transactor, sequence, "ann", now),
                new ForgetTransactionCommand(id, random.nextBoolean() ? Scope.PARTICIPANTS : Scope.HEURISTIC),
                new ExpireTransactorsCommand(List.of(transactor), now),
                new EncryptPreparedCommand(id, 1, 0, List.of(batch)));
    }

    private static <T> List<T> sometimes(Random random, T element) {
        return random.nextInt(3) == 0 ? List.of(element) : List.of();
    }
}
