package io.mq.core.broker.transaction;

import static io.mq.core.broker.transaction.SimulatedShards.CLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import io.mq.batch.Seeds;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.transaction.SimulatedShards.Node;
import io.mq.core.broker.transaction.TransactionRequest.Acks;
import io.mq.core.broker.transaction.TransactionRequest.Publish;
import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.Claim;
import io.mq.core.message.Due;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.settle.Token;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that transactions across shards stay atomic, and that no response lies, whatever fails in between. */
class CommitProtocolTest {

    private static final int TRANSFERS = 30;
    private static final long LEASE = 7;
    private static final String USER = "alice";
    private static final String GROUP = "workers";

    @Test
    void transactionInOneShardIsOneCommand() throws IOException {
        try (SimulatedShards cluster = new SimulatedShards(new Random(1))) {
            cluster.create("out", 3);
            Node node = cluster.startNode();
            for (int partition = 0; partition < 3; partition++) {
                var receipt = node.transactions.transact(USER, toPartitions(partition + 1, partition));

                assertThat(cluster.deliver(Integer.MAX_VALUE)).isOne();
                assertThat(receipt.join().stored())
                        .containsExactly(new TransactionReceipt.Stored(0, 1, partition, 0, Optional.empty(), false));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void branchCommitsWithoutAReplyThatADeletionHasOvertaken(boolean isReplyFirst) throws IOException {
        try (SimulatedShards cluster = new SimulatedShards(new Random(1))) {
            cluster.create("out", 3);
            Topic replies = cluster.create(Claim.temporaryName(1), 1);
            TransactionOperations node = cluster.startNode().transactions;
            TransactionRequest rest = toPartitions(1, 0, 1, 2);
            List<Publish> publishes = new ArrayList<>(rest.publishes());
            List<Record> reply = List.of(ShardDataFixture.record("reply"));
            publishes.add(
                    isReplyFirst ? 0 : 3,
                    new Publish(replies.name(), OptionalInt.empty(), reply, Optional.empty(), Due.NOW));
            var whole = new TransactionRequest(Optional.empty(), publishes, List.of(), List.of());
            cluster.await(node.prepare(USER, "early", whole));
            var overtaken = node.prepare(USER, "late", whole);
            IntStream.range(0, 3).forEach(shard -> cluster.apply(shard, new DeleteTopicCommand(replies.id())));

            assertThatThrownBy(() -> cluster.await(overtaken)).hasMessageContaining("was deleted");
            assertThatThrownBy(() -> cluster.await(node.prepare(USER, "late", whole)))
                    .hasMessageContaining(replies.name());
            cluster.await(node.prepare(USER, "late", rest));
            for (String xid : List.of("early", "late")) {
                cluster.await(node.prepared().decide(xid, true, false, owner -> {}));
            }
            node.step();

            assertThat(cluster.payloads("out")).hasSize(6);
            assertThat(node.monitor().droppedReplies()).isEqualTo(2);
        }
    }

    /** The commands are two prepares, the coordinator's commit, two decisions and the removal of the row. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void leadersFinishAfterACrashAtEachStep(int commands) throws IOException {
        try (SimulatedShards cluster = new SimulatedShards(new Random(1))) {
            cluster.create("out", 3);
            var _ = cluster.startNode().transactions.transact(USER, toPartitions(1, 0, 1, 2));
            assertThat(cluster.deliver(commands)).isEqualTo(commands);
            cluster.loseAll();

            recover(cluster, cluster.startNode());

            assertThat(cluster.payloads("out")).hasSize(commands < 3 ? 0 : 3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void participantsStopWaitingForACutOffNodeOnceTheClientHasUsedAnother(boolean isRetried) throws IOException {
        try (SimulatedShards cluster = new SimulatedShards(new Random(1))) {
            cluster.create("out", 3);
            TransactionRequest request = toPartitions(1, 0, 1, 2);
            var _ = cluster.startNode().transactions.transact(USER, request);
            cluster.deliver(2);
            cluster.loseAll();
            TransactionOperations other = cluster.startNode().transactions;
            other.step();
            assertThat(cluster.deliver(Integer.MAX_VALUE))
                    .as("commands while the node may only be slow")
                    .isZero();

            if (isRetried) {
                cluster.await(other.transact(USER, request));
            } else {
                cluster.await(other.abort(USER, request.id().orElseThrow()));
            }
            other.step();
            cluster.deliver(Integer.MAX_VALUE);

            assertThat(cluster.shards)
                    .flatMap(shard -> shard.data().state().transactions().all())
                    .isEmpty();
            assertThat(cluster.payloads("out")).hasSize(isRetried ? 3 : 0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void transactionCommitsDespiteALeadershipTransferAtEachStep(int commands) throws IOException {
        try (SimulatedShards cluster = new SimulatedShards(new Random(1))) {
            cluster.create("out", 3);
            var receipt = cluster.startNode().transactions.transact(USER, toPartitions(1, 0, 1, 2));
            cluster.deliver(commands);
            cluster.failNext(Reason.NOT_LEADER);

            assertThat(cluster.await(receipt).stored()).hasSize(3);
            assertThat(cluster.payloads("out")).hasSize(3);
        }
    }

    @Test
    void transactionsThatWaitForAStalledParticipantUseLimitedMemory() throws IOException {
        try (SimulatedShards cluster = new SimulatedShards(new Random(1))) {
            cluster.create("out", 2);
            TransactionOperations node = cluster.startNode().transactions;
            List<Publish> publishes = List.of(
                    publish(OptionalInt.of(0), ShardDataFixture.record("x")),
                    publish(OptionalInt.of(1), ShardDataFixture.record("x")));
            TransactionRequest request = new TransactionRequest(Optional.empty(), publishes, List.of(), List.of());
            long fitting = SimulatedShards.WAITING_BYTES_MAX / 4 * 3 / request.heapBytes();
            for (int i = 0; i < fitting; i++) {
                assertThat(node.transact(USER, request)).isNotDone();
            }

            assertThat(node.transact(USER, request)).isCompletedExceptionally();
            cluster.deliver(Integer.MAX_VALUE);
            assertThat(cluster.await(node.transact(USER, request)).stored()).hasSize(2);
        }
    }

    @Test
    void requestThatWaitsForAnUnknownTopicIsChargedForItsText() throws IOException {
        try (SimulatedShards cluster = new SimulatedShards(new Random(1))) {
            TransactionOperations node = cluster.startFollower().transactions;
            var acks = new TransactionRequest.Acks(
                    "unknown", GROUP, List.of("x".repeat(SimulatedShards.WAITING_BYTES_MAX)));
            TransactionRequest request = new TransactionRequest(Optional.empty(), List.of(), List.of(acks), List.of());

            assertThat(node.transact(USER, request)).isNotDone();
            assertThat(node.transact(USER, request)).isCompletedExceptionally();
        }
    }

    @Test
    void oldTransactionIsInDoubtOnlyIfItRemainsAfterTheReplicaHasCaughtUp() throws IOException {
        try (SimulatedShards cluster = new SimulatedShards(new Random(1))) {
            long anHourAgo =
                    SimulatedShards.CLOCK.millis() - Duration.ofHours(1).toMillis();
            for (String xid : List.of("decided", "undecided")) {
                var header = new TransactionHeader(xid, 0, 0, xid, USER, Optional.empty(), List.of());
                cluster.apply(0, new PrepareCommand(header, anHourAgo, TransactionParts.NONE));
            }
            TransactionOperations node = cluster.startFollower().transactions;
            node.step();
            node.step();
            assertThat(node.monitor().unfinished())
                    .isEqualTo(new TransactionMonitor.Unfinished(2, 0, 0, Duration.ofMinutes(1), Optional.empty()));

            cluster.apply(0, new DecideCommand("decided", true, false, anHourAgo));
            assertThat(cluster.deliver(Integer.MAX_VALUE)).as("barriers").isOne();
            node.step();

            assertThat(node.monitor().unfinished().inDoubt()).isOne();
            assertThat(node.monitor().unfinished().oldestAge()).hasHours(1);
            assertThat(cluster.deliver(Integer.MAX_VALUE))
                    .as("further barriers")
                    .isZero();
        }
    }

    @Test
    void transactionsAreAtomicAndExactlyOnceUnderRandomFaults() {
        Set<String> seen = new HashSet<>();
        Seeds.forEach(30, random -> {
            try (SimulatedShards cluster = new SimulatedShards(random)) {
                new Run(cluster, random, seen).run();
            }
        });
        if (Seeds.areMany()) {
            assertThat(seen)
                    .contains(
                            "duplicate",
                            "COMMITTED",
                            "ROLLED_BACK",
                            "HEURISTIC_COMMIT",
                            "LEASE_LOST",
                            "TRANSACTION_ROLLED_BACK");
        }
    }

    private static TransactionRequest toPartitions(long sequence, int... partitions) {
        List<Publish> publishes = IntStream.of(partitions)
                .mapToObj(partition -> publish(OptionalInt.of(partition), ShardDataFixture.record("x")))
                .toList();
        return new TransactionRequest(Optional.of(new RequestId(1, sequence)), publishes, List.of(), List.of());
    }

    private static Publish publish(OptionalInt partition, Record record) {
        return new Publish("out", partition, List.of(record), Optional.empty(), Due.NOW);
    }

    private static void letParticipantsTimeOut(Node node) {
        IntStream.rangeClosed(0, TransactionRecovery.PARTICIPANT_STEPS).forEach(step -> node.transactions.step());
    }

    private static void recover(SimulatedShards cluster, Node node) {
        letParticipantsTimeOut(node);
        cluster.deliver(Integer.MAX_VALUE);
        assertThat(cluster.shards)
                .allSatisfy(shard ->
                        assertThat(shard.data().state().transactions().all()).isEmpty());
    }

    /** Two clients run transfers through two nodes. They retry and abort at any time, without awaiting a response. */
    private static final class Run {
        final SimulatedShards cluster;
        final Random random;
        final Set<String> seen;
        final Topic in;
        final List<Transfer> transfers = new ArrayList<>();
        final List<Throwable> unexpected = new ArrayList<>();

        Run(SimulatedShards cluster, Random random, Set<String> seen) {
            this.cluster = cluster;
            this.random = random;
            this.seen = seen;
            this.in = cluster.create("in", 3);
            cluster.create("out", 2);
            GroupSettings queue = GroupSettings.DEFAULTS.asQueue().with(GroupSetting.LEASE, Duration.ofHours(1));
            cluster.apply(0, new ConfigureGroupCommand(GROUP, Optional.empty(), queue, CLOCK.millis()));
            IntStream.range(0, 3).forEach(partition -> fillAndLease(in.shardOf(partition), in.partition(partition)));
        }

        private void fillAndLease(int shard, PartitionId partition) {
            cluster.apply(
                    shard,
                    new AppendCommand(
                            partition, ShardDataFixture.batch(Collections.nCopies(TRANSFERS, "x"), CLOCK.instant())));
            cluster.apply(
                    shard, new SeekCommand(GROUP, CLOCK.instant(), List.of(new SeekCommand.Target(partition, 0))));
            var arrivals = IntStream.range(0, TRANSFERS)
                    .mapToObj(offset -> new LeaseCommand.Arrival(offset, 0, 1, CLOCK.millis(), 0))
                    .toList();
            var demand = new LeaseCommand.LeaseDemand(
                    new LeaseCommand.Lease(LEASE, 1, "worker", 60_000), TRANSFERS, 1 << 20, 0, true, false);
            cluster.apply(
                    shard,
                    new LeaseCommand(
                            new QueueId(GROUP, partition),
                            CLOCK.millis(),
                            RetryPolicy.DEFAULTS,
                            new LeaseCommand.Admission(0, TRANSFERS, arrivals),
                            List.of(demand)));
        }

        void run() {
            Node[] nodes = {cluster.startNode(), cluster.startNode()};
            Transfer[] current = new Transfer[2];
            while (transfers.size() < TRANSFERS) {
                int node = random.nextInt(2);
                int client = random.nextInt(2);
                int dice = random.nextInt(100);
                if (dice < 20) {
                    if (current[client] == null || current[client].isOver()) {
                        current[client] = new Transfer(client + 1);
                        transfers.add(current[client]);
                    }
                    current[client].act(nodes[node].transactions);
                } else if (dice < 23) {
                    nodes[node].isAlive = false;
                    nodes[node] = cluster.startNode();
                } else if (dice < 26) {
                    letParticipantsTimeOut(nodes[node]);
                } else if (dice < 28) {
                    cluster.addPartition("out");
                } else {
                    cluster.deliverOneUnreliably();
                }
            }
            cluster.deliver(Integer.MAX_VALUE);
            recoverAsTransactionManager(nodes[0].transactions.prepared());
            recover(cluster, nodes[0]);
            List<String> stored = cluster.payloads("out");
            assertThat(stored).doesNotHaveDuplicates();
            assertThat(unexpected).isEmpty();
            transfers.forEach(transfer -> transfer.verify(stored));
        }

        private void recoverAsTransactionManager(PreparedTransactions prepared) {
            for (TransactionDescription listed : cluster.await(prepared.list(owner -> true, topic -> true))) {
                Transfer transfer = transfers.get(Integer.parseInt(listed.xid()));
                if (listed.state() == TransactionState.PREPARED) {
                    assertThat(listed.messages()).isEqualTo(transfer.payloads.size());
                    transfer.learn(cluster.await(prepared.decide(listed.xid(), true, false, owner -> {})));
                } else {
                    transfer.learn(listed.state());
                    cluster.await(prepared.forget(listed.xid(), owner -> {}));
                }
            }
        }

        /** Acks the message with the transfer's number in some partitions, and publishes some messages. */
        private final class Transfer {
            final int number = transfers.size();
            final String xid = Integer.toString(number);
            final boolean isXa = random.nextInt(3) == 0;
            final boolean isToCommit = random.nextInt(4) > 0;
            final List<String> payloads = IntStream.rangeClosed(0, random.nextInt(3))
                    .mapToObj(i -> number + "-" + i)
                    .toList();
            final List<Token> tokens = IntStream.range(0, 3)
                    .filter(partition -> random.nextInt(3) == 0)
                    .mapToObj(partition ->
                            new Token(in.partition(partition), number, random.nextInt(15) == 0 ? LEASE + 1 : LEASE))
                    .toList();
            final TransactionRequest request;

            /** What the responses have said: true for committed, false for rolled back. */
            final Set<Boolean> claims = new HashSet<>();

            boolean isSent;
            boolean isPrepared;

            Transfer(long transactor) {
                request = new TransactionRequest(
                        Optional.of(new RequestId(transactor, number + 1L)).filter(id -> random.nextInt(8) > 0),
                        payloads.stream().map(this::pinnedKeyedOrRoundRobin).toList(),
                        List.of(new Acks(
                                "in",
                                GROUP,
                                tokens.stream().map(Token::toString).toList())),
                        List.of());
            }

            private Publish pinnedKeyedOrRoundRobin(String payload) {
                Record plain = ShardDataFixture.record(payload);
                return switch (random.nextInt(3)) {
                    case 0 -> publish(OptionalInt.of(random.nextInt(2)), plain);
                    case 1 ->
                        publish(
                                OptionalInt.empty(),
                                new Record(Optional.of(plain.payload()), plain.payload(), List.of()));
                    default -> publish(OptionalInt.empty(), plain);
                };
            }

            boolean isOver() {
                return !claims.isEmpty() || request.id().isEmpty() || !unexpected.isEmpty();
            }

            void act(TransactionOperations node) {
                if (isPrepared) {
                    boolean isForced = random.nextInt(5) == 0;
                    watch(node.prepared()
                            .decide(xid, isForced ? random.nextBoolean() : isToCommit, isForced, owner -> {}));
                } else if (isSent && random.nextInt(4) == 0) {
                    watch(node.abort(USER, request.id().orElseThrow()));
                } else if (isXa) {
                    watch(node.prepare(USER, xid, request).thenApply(done -> TransactionState.PREPARED));
                } else {
                    watch(node.transact(USER, request).thenApply(receipt -> {
                        seen.add(receipt.isDuplicate() ? "duplicate" : "first");
                        return TransactionState.COMMITTED;
                    }));
                }
                isSent = true;
            }

            private void watch(CompletableFuture<TransactionState> response) {
                var _ = response.thenAccept(this::learn).exceptionally(failure -> {
                    Reason reason =
                            Failures.toBrokerException(failure, "transfer").reason();
                    seen.add(reason.name());
                    switch (reason) {
                        case TRANSACTION_ROLLED_BACK, LEASE_LOST -> claims.add(false);
                        case TRANSACTION_NOT_FOUND -> claims.add(isToCommit);
                        case NOT_LEADER, OUTCOME_UNKNOWN, TRANSACTION_SUPERSEDED -> {}
                        default -> unexpected.add(failure);
                    }
                    return null;
                });
            }

            void learn(TransactionState state) {
                seen.add(state.name());
                if (state == TransactionState.PREPARED) {
                    isPrepared = true;
                } else {
                    claims.add(state == TransactionState.COMMITTED || state == TransactionState.HEURISTIC_COMMIT);
                }
            }

            void verify(List<String> stored) {
                Set<Boolean> evidence = new HashSet<>(claims);
                payloads.forEach(payload -> evidence.add(stored.contains(payload)));
                for (Token token : tokens) {
                    Optional<Status> status = cluster.shards
                            .get(in.shardOf(token.partition().partition()))
                            .data()
                            .state()
                            .backlogs()
                            .find(new QueueId(GROUP, token.partition()))
                            .flatMap(backlog -> backlog.items().find(number))
                            .map(Item::status);
                    assertThat(status).isNotEqualTo(Optional.of(Status.PREPARED));
                    evidence.add(status.isEmpty());
                }
                assertThat(evidence)
                        .as("outcomes of transfer %d in its responses %s, messages and acks", number, claims)
                        .hasSize(1);
            }
        }
    }
}
