package io.mq.core.broker.shard;

import static io.mq.core.state.TransactionCommandMix.header;
import static io.mq.core.state.TransactionCommandMix.publishing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.metadata.MetadataMemory;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.connection.OpenConnectionCommand;
import io.mq.core.command.connection.PutClaimCommand;
import io.mq.core.command.connection.ReleaseClaimCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.transaction.AbortCommand;
import io.mq.core.command.transaction.DecideCommand;
import io.mq.core.command.transaction.ExpireTransactorsCommand;
import io.mq.core.command.transaction.PrepareCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.journal.Journal;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.Claim;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.ShardState;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionMemoryTest {

    private static final PartitionId PARTITION = new PartitionId(1, 0);

    private final ShardDataFixture fixture = ShardDataFixture.ofShard(0);
    private final ShardState state = fixture.data().state();
    private final MemoryAccount account = new MemoryAccount(Share.TRANSACTIONS, 10_000);
    private final MemoryAccount metadata = new MemoryAccount(Share.METADATA, 1 << 20);
    private final TransactionMemory memory = new TransactionMemory(List.of(state), account);
    private final Journal journal = new BudgetedJournal(
            fixture.data().journal(),
            state,
            new MemoryAccount(Share.JOURNAL, 1 << 20),
            new MetadataMemory(List.of(state), metadata),
            memory);

    @BeforeEach
    void createTopic() {
        journal.submit(new RaiseLevelCommand(FeatureLevels.NEWEST)).join();
        journal.submit(new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, 4096, Instant.EPOCH))
                .join();
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    private static PrepareCommand prepare(TransactionHeader header, int bytes) {
        return new PrepareCommand(header, 0, publishing("x".repeat(bytes), PARTITION));
    }

    /** Also waits for the journal thread to release the command's reservation. */
    private <R> R submit(Command<R> command) {
        R result = journal.submit(command).join();
        journal.view(position -> position).join();
        return result;
    }

    @Test
    void fullShareRefusesOnlyNewPreparesUntilADecision() {
        submit(prepare(header(1), 100));
        submit(prepare(header(2), 20_000));

        assertThatThrownBy(() -> submit(prepare(header(3), 4_000))).hasMessageContaining("'transactions'");
        TransactionHeader retry = new TransactionHeader("retry", 1, 2, "x2", "", Optional.empty(), List.of());
        assertThat(submit(prepare(retry, 20_000)).isDuplicate()).isTrue();

        submit(new DecideCommand("t2", true, false, 0));
        submit(prepare(header(3), 4_000));
        assertThat(account.used()).isEqualTo(state.transactions().heapBytes());
    }

    @Test
    void preparesInFlightCountAgainstOtherTransactionsButNotTheirOwn() {
        memory.admit(state, prepare(header(1).forParticipants(0), 20_000));
        memory.admit(state, prepare(header(1), 20_000));

        assertThatThrownBy(() -> memory.admit(state, prepare(header(2), 1))).hasMessageContaining("'transactions'");
    }

    @Test
    void fullMetadataRefusesNewTransactorsButLetsAParticipantFence() {
        submit(prepare(header(1).forParticipants(0), 1));
        metadata.charge(2 * metadata.limit());

        assertThatThrownBy(() -> submit(prepare(header(2), 1))).hasMessageContaining("'metadata'");
        assertThatThrownBy(() -> submit(new AbortCommand(2, 1, "", 0))).hasMessageContaining("'metadata'");
        assertThat(submit(new AbortCommand(1, 1, "", 0))).isEqualTo(TransactionStatus.ROLLED_BACK);
        assertThat(account.used()).isEqualTo(state.transactions().heapBytes());
    }

    @Test
    void oneHugeTransactionInDoubtLeavesRoomForSmallOnes() {
        submit(prepare(header(1), 20_000));

        submit(prepare(header(2), 1));
        assertThatThrownBy(() -> submit(prepare(header(3), 20_000))).hasMessageContaining("'transactions'");
    }

    @Test
    void transactionsInDoubtLeaveRoomForCommitsAcrossShards() {
        assertThatThrownBy(() -> LongStream.range(1, 100).forEach(number -> submit(prepare(header(number), 1))))
                .hasMessageContaining("'transactions'");

        submit(prepare(new TransactionHeader("plain", 2, 1, "", "", Optional.of(0), List.of()), 100));
    }

    @Test
    void transactorsLeaveRoomForOtherMetadata() {
        MetadataMemory small = new MetadataMemory(List.of(state), new MemoryAccount(Share.METADATA, 24_000));
        LongStream.rangeClosed(2, 101).forEach(transactor -> submit(new AbortCommand(transactor, 1, "", 0)));
        small.measure();

        assertThatThrownBy(() -> small.admit(state, prepare(header(1), 1))).hasMessageContaining("transactors");
        assertThat(small.admit(state, new AbortCommand(1, 1, "", 0)).bytes()).isPositive();
        assertThat(small.needsRoomForTransactors()).isTrue();
        assertThat(small.needsRoomForGroups()).isFalse();
    }

    private static TransactionHeader headerOf(String user, long transactor) {
        return new TransactionHeader(
                "t" + transactor, transactor, 1, "x" + transactor, user, Optional.empty(), List.of());
    }

    @Test
    void participantRefusesATransactorThatItsCoordinatorWouldRefuse() {
        metadata.charge(2 * metadata.limit());

        assertThatThrownBy(() -> submit(prepare(header(1).forParticipants(0), 1)))
                .hasMessageContaining("transactors");
    }

    @Test
    void oneUserCannotTakeAllTransactors() {
        MetadataMemory small = new MetadataMemory(List.of(state), new MemoryAccount(Share.METADATA, 24_000));
        List<Long> ids = LongStream.rangeClosed(2, 86).boxed().toList();
        ids.forEach(transactor -> submit(new AbortCommand(transactor, 1, "eve", 0)));
        small.measure();

        assertThatThrownBy(() -> small.admit(state, prepare(headerOf("eve", 1), 1)))
                .hasMessageContaining("per user");
        assertThatThrownBy(() -> small.admit(state, new AbortCommand(1, 1, "eve", 0)))
                .hasMessageContaining("per user");
        assertThat(small.admit(state, prepare(headerOf("eve", 2), 1)).bytes())
                .as("a known transactor")
                .isZero();
        assertThat(small.admit(state, prepare(headerOf("ann", 1), 1)).bytes()).isPositive();
        assertThat(small.needsRoomForTransactors()).isTrue();

        submit(new ExpireTransactorsCommand(ids, 1));
        assertThat(small.admit(state, prepare(headerOf("eve", 1), 1)).bytes()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void oneUserCannotFillTheShareWithTransactionsInDoubt(int firstBytes) {
        submit(prepare(headerOf("eve", 1), firstBytes));
        assertThatThrownBy(() ->
                        LongStream.range(2, 100).forEach(number -> submit(prepare(headerOf("eve", number), 1))))
                .hasMessageContaining("per user");

        submit(prepare(headerOf("ann", 100), 1));
        submit(new DecideCommand("t1", false, false, 0));
        submit(prepare(headerOf("eve", 9), 1));
    }

    @Test
    void waitingRequestIsChargedToTheShareAndKeepsItsPlace() {
        memory.acquire("t1", "", false, 5_000);
        memory.acquire("t2", "", false, 5_000);
        assertThatThrownBy(() -> submit(prepare(header(3), 1))).hasMessageContaining("'transactions'");

        submit(prepare(header(1), 4_000));
        memory.release("t1", "", 5_000);
        memory.release("t2", "", 5_000);
        assertThat(account.used()).isEqualTo(state.transactions().heapBytes());
    }

    @Test
    void oneUserCannotFillMetadataWithConnectionsAndClaims() {
        MetadataMemory small = new MetadataMemory(List.of(state), new MemoryAccount(Share.METADATA, 8_000));
        submit(new OpenConnectionCommand(1, "eve", false));
        submit(new OpenConnectionCommand(1, "eve", true));
        submit(claim(2, Claim.Kind.CLIENT_ID));
        submit(claim(3, Claim.Kind.DURABLE_SUBSCRIPTION));

        assertThatThrownBy(() -> small.admit(state, claim(4, Claim.Kind.CLIENT_ID)))
                .hasMessageContaining("per user");
        assertThatThrownBy(() -> small.admit(state, new OpenConnectionCommand(4, "eve", false)))
                .hasMessageContaining("per user");
        assertThat(small.admit(state, new OpenConnectionCommand(4, "ann", false))
                        .bytes())
                .isPositive();

        submit(new ReleaseClaimCommand(1, Claim.State.HELD, Long.MAX_VALUE));
        assertThat(state.connections().heldBytesOf("eve")).isZero();
    }

    private static PutClaimCommand claim(long id, Claim.Kind kind) {
        return new PutClaimCommand(new Claim(id, 1, kind, "c" + id, Claim.State.HELD, 0));
    }
}
