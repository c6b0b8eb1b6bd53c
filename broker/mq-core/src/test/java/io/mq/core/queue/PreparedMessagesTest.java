package io.mq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.broker.transaction.RequestId;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.overview.Stall;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.transaction.Transactions;
import io.mq.core.state.transaction.Transactors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a running broker does with the messages of a prepared transaction. */
class PreparedMessagesTest extends QueueFixture {

    private static final String XID = "1:ab:cd";

    private void prepare(List<LeasedMessage> acked, String... payloads) {
        TransactionRequest request = new TransactionRequest(
                Optional.of(new RequestId(1, 1)),
                Stream.of(payloads)
                        .map(payload -> new TransactionRequest.Publish(
                                TOPIC,
                                OptionalInt.of(0),
                                List.of(),
                                Optional.of(RecordBatch.of(List.of(Records.record(payload)))),
                                Due.NOW))
                        .toList(),
                acked.stream()
                        .map(message -> new TransactionRequest.Acks(TOPIC, GROUP, List.of(message.token())))
                        .toList(),
                List.of());
        fixture.broker().transactions().prepare("", XID, request).join();
    }

    private void decide(boolean isCommit) {
        fixture.broker()
                .transactions()
                .prepared()
                .decide(XID, isCommit, false, owner -> {})
                .join();
    }

    private StateImage checkpoint() {
        return fixture.store().load();
    }

    @Test
    void heldMessageIsExplainedAndOutlivesRetention() {
        publish(Records.record("held"));
        prepare(receive(1));

        assertThat(statistics().count(DeliveryState.PREPARED)).isOne();
        assertThat(explain(0).text()).contains(XID);
        assertThat(stallsAfterRounds(round -> {}))
                .extracting(Stall::cause)
                .containsExactly(Stall.Cause.PREPARED_TRANSACTION);
        fixture.passTime(Duration.ofDays(8));
        await().until(() -> logStart(TOPIC) == 1);

        decide(false);
        assertThat(texts(receive(1))).containsExactly("held");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void batchesThatWerePreparedBeforeEncryptionAreCommittedEncrypted(boolean staysInDoubt) throws IOException {
        String large = "secret".repeat(25_000);
        prepare(List.of(), "secret", large, large);
        fixture.set("mq.encryption.master-key", "00".repeat(32))
                .set("mq.checkpoint.interval", "100ms")
                .restart();
        if (staysInDoubt) {
            await().until(() -> checkpoint().rows(Transactions.ROWS).values().stream()
                    .anyMatch(row -> row.parts().plainBytes() == 0));
        }

        decide(true);

        assertThat(texts(receive(3))).containsExactly("secret", large, large);
        fixture.close();
        try (Stream<Path> files = Files.walk(fixture.root().resolve("shards/0/topics"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file)
                            .content(StandardCharsets.ISO_8859_1)
                            .doesNotContain("secret"));
        }
    }

    @Test
    void idleTransactorIsForgotten() throws IOException {
        prepare(List.of(), "m");
        decide(true);
        fixture.close();
        assertThat(checkpoint().rows(Transactors.LAST)).hasSize(1);

        fixture.passTime(Duration.ofDays(30));
        fixture.set("mq.checkpoint.interval", "100ms").start();

        await().until(() -> checkpoint().rows(Transactors.LAST).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transactionIsDecidedAfterItsMessageWasPurged(boolean isCommit) throws IOException {
        publish(Records.record("held"));
        prepare(receive(1), "result");
        Trims.trim(fixture.broker(), TOPIC, 1);
        fixture.restart();

        decide(isCommit);

        assertThat(texts(receive(5))).isEqualTo(isCommit ? List.of("result") : List.of());
    }
}
