package io.mq.core.state;

import static io.mq.core.command.transaction.TransactionStatus.COMMITTED;
import static io.mq.core.command.transaction.TransactionStatus.NOT_FOUND;
import static io.mq.core.command.transaction.TransactionStatus.PREPARED;
import static io.mq.core.command.transaction.TransactionStatus.ROLLED_BACK;
import static io.mq.core.command.transaction.TransactionStatus.SUPERSEDED;
import static io.mq.core.state.TransactionCommandMix.header;
import static io.mq.core.state.TransactionCommandMix.publishing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Status;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.encryption.UseMasterKeyCommand;
import io.mq.core.command.group.AssignPartitionCommand;
import io.mq.core.command.group.CommitOffsetCommand;
import io.mq.core.command.group.DeleteGroupCommand;
import io.mq.core.command.group.SeekCommand;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.log.AppendCommand;
import io.mq.core.command.queue.LeaseCommand;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.LeaseCommand.Granted;
import io.mq.core.command.queue.LeaseCommand.Lease;
import io.mq.core.command.queue.LeaseCommand.LeaseDemand;
import io.mq.core.command.queue.SettleCommand;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.command.transaction.AbortCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.ExpireTransactorsCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand;
import io.mq.core.command.transaction.ForgetTransactionCommand.Scope;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionParts;
import io.mq.core.command.transaction.TransactionParts.Ack;
import io.mq.core.command.transaction.TransactionParts.AckPart;
import io.mq.core.command.transaction.TransactionParts.OffsetPart;
import io.mq.core.command.transaction.TransactionResult;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.SideLogKind;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.queue.DelayIndex;
import io.mq.core.state.transaction.TransactionRow;
import io.mq.core.state.transaction.Transactions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test starts with offsets 0 to 2 of one key leased to a worker, and offset 3 of that key blocked. */
class TransactionsTest {

    private static final PartitionId IN = new PartitionId(1, 0);
    private static final PartitionId OUT = new PartitionId(2, 0);
    private static final QueueId QUEUE = new QueueId("workers", IN);
    private static final RetryPolicy RETRIES = RetryPolicy.DEFAULTS;
    private static final long LEASE = 7;
    private static final long LATER = 1_000_000;

    private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();
    private StateFixture fixture;

    @BeforeEach
    void leaseThree() throws IOException {
        fixture = StateFixture.create();
        Stream.of("in", "out")
                .forEach(name -> apply(new CreateTopicCommand(name, 1, TopicConfig.DEFAULTS, 4096, Instant.EPOCH)));
        apply(new AppendCommand(IN, ShardDataFixture.batch(List.of("a", "b", "c", "d"), Instant.EPOCH)));
        apply(new CommitOffsetCommand(QUEUE.group(), IN, 0, "", Instant.EPOCH));
        apply(new AssignPartitionCommand("readers", IN, 0));
        assertThat(lease(LEASE, 0)).hasSize(3);
    }

    private <R> R apply(Command<R> command) {
        return fixture.applyAndReveal(command);
    }

    private List<Granted> lease(long id, long now) {
        Admission all = new Admission(
                0,
                4,
                LongStream.range(0, 4)
                        .mapToObj(offset -> new Arrival(offset, 5, 1, 0, 0))
                        .toList());
        LeaseDemand demand = new LeaseDemand(new Lease(id, id, "w", 1000), 3, 1000, 0, true, true);
        return apply(new LeaseCommand(QUEUE, now, RETRIES, all, List.of(demand)))
                .get(0);
    }

    /** Returns parts of all kinds: an append, a scheduled batch, the given acks, and offset 2 of a log group. */
    private static TransactionParts acking(long... offsets) {
        return new TransactionParts(
                publishing("result", OUT, OUT.side(SideLogKind.HOUR)).batches(),
                List.of(new AckPart(
                        QUEUE,
                        RETRIES,
                        LongStream.of(offsets)
                                .mapToObj(offset -> new Ack(offset, LEASE))
                                .toList())),
                List.of(new OffsetPart("readers", IN, 2, "", OptionalLong.of(1), OptionalLong.empty())));
    }

    private TransactionResult transact(long sequence, TransactionParts parts) {
        return apply(new TransactCommand(header(sequence), 0, parts));
    }

    private void prepare(long... offsets) {
        assertThat(apply(new PrepareCommand(header(1), 0, acking(offsets))).status())
                .isEqualTo(PREPARED);
    }

    private TransactionStatus decide(boolean isCommit) {
        return apply(new DecideCommand("t1", isCommit, false, LATER)).status();
    }

    private TransactionStatus abort(long sequence) {
        return apply(new AbortCommand(1, sequence, "", 0));
    }

    private void restart() throws IOException {
        fixture.checkpoint(store);
        fixture = StateFixture.restore(fixture.disk().afterPowerCut(Survival.NOTHING, new Random(0)), store.load());
    }

    private Backlog backlog() {
        return fixture.state().backlogs().find(QUEUE).orElseThrow();
    }

    private List<String> published() {
        return ShardDataFixture.payloads(fixture.state().logs().require(OUT));
    }

    private long offsetOf(String group) {
        return fixture.state().offsets().find(group, IN).orElseThrow().offset();
    }

    /** Asserts that all parts of {@code acking(0, 1)} have been applied once, or that none has. */
    private void assertApplied(boolean isApplied) {
        assertThat(published()).hasSize(isApplied ? 1 : 0);
        assertThat(fixture.state()
                        .delayIndexes()
                        .all()
                        .mapToLong(DelayIndex::waiting)
                        .sum())
                .isEqualTo(isApplied ? 1 : 0);
        assertThat(List.of(offsetOf("readers"), offsetOf("workers"), backlog().total(DeliveryState.DONE)))
                .containsOnly(isApplied ? 2L : 0L);
    }

    @Test
    void transactionAppliesAllPartsOnceAcrossARestart() throws IOException {
        assertThat(transact(1, acking(1, 0, 1)).batches()).hasSize(2);
        restart();

        assertThat(transact(1, acking(0, 1))).isEqualTo(TransactionResult.duplicate(COMMITTED, false));
        assertThat(abort(1)).isEqualTo(COMMITTED);
        assertApplied(true);
    }

    @Test
    void oneFailedCheckAppliesNothingAndUsesUpTheNumber() {
        TransactionParts toMissingTopic = acking(0, 1)
                .withBatches(publishing("m", OUT, new PartitionId(9, 0)).batches());
        assertThat(transact(1, acking(0, 3)).refusal().map(BrokerException::reason))
                .contains(Reason.LEASE_LOST);
        assertThat(transact(1, acking(0, 1)).status()).isEqualTo(ROLLED_BACK);
        assertThat(transact(2, toMissingTopic).refusal().map(BrokerException::reason))
                .contains(Reason.TOPIC_NOT_FOUND);
        apply(new AssignPartitionCommand("readers", IN, 0));
        assertThat(transact(3, acking(0, 1)).refusal().map(BrokerException::reason))
                .contains(Reason.COMMIT_FENCED);

        assertApplied(false);
        assertThat(backlog().count(Status.LEASED)).isEqualTo(3);
    }

    @Test
    void abortFencesItsNumberAndAllLowerOnes() throws IOException {
        assertThat(abort(2)).isEqualTo(ROLLED_BACK);
        restart();

        assertThat(apply(new PrepareCommand(header(2), 0, acking(0, 1))).status())
                .isEqualTo(ROLLED_BACK);
        assertThat(transact(1, acking(0, 1)).status()).isEqualTo(SUPERSEDED);
        assertApplied(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void preparedTransactionSurvivesRestartsAndIsDecidedOnce(boolean isCommit) throws IOException {
        prepare(0, 1);
        restart();
        assertThat(abort(1)).isEqualTo(PREPARED);
        assertApplied(false);

        assertThat(decide(isCommit))
                .isEqualTo(isCommit ? COMMITTED : ROLLED_BACK)
                .isEqualTo(abort(1));
        restart();

        assertThat(decide(true)).isEqualTo(NOT_FOUND);
        assertThat(apply(new PrepareCommand(header(1), 0, acking())).isDuplicate())
                .isTrue();
        assertApplied(isCommit);
    }

    @Test
    void decisionRemovesTheRowThatAnEarlierCheckpointSaved() throws IOException {
        prepare(0, 1);
        fixture.checkpoint(store);
        decide(true);
        restart();

        assertThat(decide(true)).isEqualTo(NOT_FOUND);
        assertApplied(true);
    }

    @Test
    void heldMessagesKeepLaterLeasesAcceptNothingAndBlockTheirKey() {
        prepare(0, 1);

        assertThat(backlog().heldBy(LEASE)).isEqualTo(1);
        List<MessageSettlement> all = Stream.of(SettlementAction.values())
                .map(action -> new MessageSettlement(0, action.dropsRanges() ? 0 : LEASE, action))
                .toList();
        assertThat(apply(new SettleCommand(QUEUE, 0, RETRIES, all))).containsOnly(Optional.empty());
        assertThat(transact(2, acking(0)).status()).isEqualTo(ROLLED_BACK);
        assertThat(lease(8, LATER)).isEmpty();

        decide(true);
        assertThat(lease(8, LATER)).extracting(Granted::offset).startsWith(2L);
        assertThat(abort(2)).isEqualTo(ROLLED_BACK);
    }

    @Test
    void rollbackRedeliversInOrderAndCountsAnAttemptForEachHeldMessage() {
        prepare(0, 1, 0);

        decide(false);

        List<Granted> again = lease(8, 0);
        assertThat(again).extracting(Granted::offset).containsExactly(0L, 1L, 2L);
        assertThat(again).extracting(Granted::attempt).containsExactly(2, 2, 1);
    }

    @Test
    void rollbackOfTheLastAttemptMakesTheMessageDead() {
        RetryPolicy once = new RetryPolicy(1, Duration.ZERO, Duration.ZERO, RETRIES.afterLastAttempt(), 100);
        AckPart ack = new AckPart(QUEUE, once, List.of(new Ack(0, LEASE)));
        apply(new PrepareCommand(header(1), 0, new TransactionParts(List.of(), List.of(ack), List.of())));

        decide(false);

        assertThat(backlog().count(Status.DEAD_LETTER_PENDING)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void commitSkipsADeletedTopic(int topicId) throws IOException {
        prepare(0, 1);
        restart();
        apply(new DeleteTopicCommand(topicId));
        restart();

        assertThat(decide(true)).isEqualTo(COMMITTED);
        assertThat(fixture.state().offsets().groups()).hasSize(topicId == 1 ? 0 : 2);
    }

    @Test
    void commitDoesNotRecreateDeletedGroups() {
        prepare(0, 1);
        Stream.of("readers", "workers").forEach(group -> apply(new DeleteGroupCommand(group)));

        decide(true);

        assertThat(published()).containsExactly("result");
        assertThat(fixture.state().offsets().groups()).isEmpty();
    }

    @Test
    void commitDoesNotUndoASeek() {
        prepare(0, 1);
        Stream.of("readers", "workers")
                .forEach(group -> apply(new SeekCommand(group, Instant.EPOCH, List.of(new SeekCommand.Target(IN, 0)))));
        lease(LEASE, 0);

        decide(true);

        assertThat(published()).containsExactly("result");
        assertThat(List.of(offsetOf("readers"), offsetOf("workers"))).containsOnly(0L);
    }

    @Test
    void retentionWaitsForCopiesOfHeldMessages() {
        prepare(0, 1, 2);

        assertThat(apply(new AdvanceLogStartCommand(IN, 3)).logStart()).isZero();
        assertThat(backlog().retention().recordsToCopy(IN, 3, 10)).hasSize(3);
    }

    @Test
    void commitOnAFullDiskWaitsInMemory() {
        prepare(0, 1);
        fixture.disk().setCapacity(0);

        assertThat(decide(true)).isEqualTo(COMMITTED);
        assertThat(fixture.state().takeDelta(fixture.position())).isEmpty();

        fixture.disk().setCapacity(Long.MAX_VALUE);
        fixture.state().reveal();
        assertApplied(true);
    }

    @Test
    void preparedOffsetBlocksReassignment() throws IOException {
        prepare();
        restart();
        AssignPartitionCommand assign = new AssignPartitionCommand("readers", IN, 0);

        assertThat(fixture.applyAndDescribe(assign)).startsWith("TRANSACTION_UNDECIDED");
        decide(true);
        assertThat(apply(assign)).isEqualTo(2);
    }

    @Test
    void plaintextIsNotCommittedOnceEncryptionIsEnabled() {
        prepare(0, 1);
        apply(new UseMasterKeyCommand(1));

        assertThatThrownBy(() -> decide(true)).hasMessageContaining("retry");
        assertThatThrownBy(() -> transact(2, acking(2))).hasMessageContaining("retry");

        assertApplied(false);
        assertThat(abort(1)).isEqualTo(PREPARED);
    }

    @Test
    void transactionWithPlainMetadataCanBeRetriedOnceTextsAreEncrypted() {
        apply(new UseMasterKeyCommand(1));
        apply(new RaiseLevelCommand(FeatureLevels.RELEASE_0_7));

        assertThatThrownBy(() -> transact(1, committing("plain"))).hasMessageContaining("retry");

        assertThat(transact(1, committing("")).status()).isEqualTo(COMMITTED);
    }

    private static TransactionParts committing(String metadata) {
        OffsetPart part = new OffsetPart("readers", IN, 2, metadata, OptionalLong.empty(), OptionalLong.empty());
        return new TransactionParts(List.of(), List.of(), List.of(part));
    }

    @Test
    void decisionIsKeptUntilParticipantsAndTransactionManagerKnowIt() throws IOException {
        apply(new PrepareCommand(header(1, 3), 0, acking(0, 1)));
        assertThat(apply(new ForgetTransactionCommand("t1", Scope.PARTICIPANTS)))
                .isFalse();
        apply(new DecideCommand("t1", false, true, 0));
        restart();

        assertThat(apply(new DecideCommand("t1", true, false, 0)))
                .isEqualTo(TransactionResult.duplicate(ROLLED_BACK, true));
        assertThat(apply(new ForgetTransactionCommand("t1", Scope.HEURISTIC))).isTrue();
        assertThat(fixture.state().transactions().findByXid("x1")).isPresent();
        assertThat(apply(new ForgetTransactionCommand("t1", Scope.PARTICIPANTS)))
                .isTrue();
        assertThat(fixture.state().transactions().heapBytes()).isZero();
    }

    @Test
    void onlyTheCoordinatorChecksXidAndSequence() {
        prepare();
        TransactionHeader other = new TransactionHeader("other", 1, 2, "x1", "", Optional.empty(), List.of());

        assertThat(apply(new PrepareCommand(other, 0, acking())).refusal().map(BrokerException::reason))
                .contains(Reason.TRANSACTION_EXISTS);
        assertThat(apply(new PrepareCommand(other.forParticipants(1), 0, acking()))
                        .status())
                .isEqualTo(PREPARED);
    }

    @Test
    void transactorExpiresOnlyWhenIdleAndDecided() {
        prepare();
        assertThat(apply(new ExpireTransactorsCommand(List.of(1L), LATER))).isZero();
        decide(true);
        assertThat(apply(new ExpireTransactorsCommand(List.of(1L), LATER))).isZero();
        assertThat(apply(new ExpireTransactorsCommand(List.of(1L), LATER + 1))).isOne();
    }

    @Test
    void shortTransactionNeverReachesTheCheckpointAndItsRowIsNotStamped() {
        prepare(0, 1);
        TransactionRow row = fixture.state().transactions().find("t1").orElseThrow();

        decide(true);

        assertThat(row.parts()).isEqualTo(acking(0, 1));
        assertThat(fixture.state().takeDelta(fixture.position()).orElseThrow().tables())
                .doesNotContainKey(Transactions.ROWS);
    }

    private static TransactionParts processing(long firstOffset, long offset, long generation) {
        OffsetPart part =
                new OffsetPart("readers", IN, offset, "", OptionalLong.of(generation), OptionalLong.of(firstOffset));
        return new TransactionParts(publishing("result", OUT).batches(), List.of(), List.of(part));
    }

    /** Generation 1 is stored. Generation 2 was assigned while the disk was full. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void onlyOneOfTwoOwnersCommitsAMessage(long winner) throws IOException {
        long loser = 3 - winner;
        apply(new PrepareCommand(header(1), 0, processing(0, 2, winner)));
        restart();

        assertThat(transact(2, processing(1, 3, loser)).refusal()).isPresent();
        decide(true);
        assertThat(transact(3, processing(1, 3, loser)).refusal()).isPresent();
        assertThat(transact(4, processing(2, 3, winner)).refusal()).isEmpty();
        assertThat(published()).hasSize(2);
    }
}
