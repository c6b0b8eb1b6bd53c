package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TransactionTest extends WithRealBroker {

    private static final String OUT = "receipts";
    private static final Message RECEIPT = Message.of("receipt");

    @BeforeEach
    void createOutput() {
        admin.createTopic(OUT, 2).join();
    }

    @Test
    void commitAppliesSendsSchedulesAndAcksTogether() {
        publish("k:a", "k:b");
        QueueReceiver receiver = client.receiver(receiving().prefetch(1).build());
        Transaction transaction = client.transaction();
        transaction.ack(next(receiver));
        transaction.ack(next(receiver));
        transaction.send(OUT, RECEIPT.withKey("k"));
        transaction.send(OUT, RECEIPT.toPartition(1));
        transaction.schedule(OUT, RECEIPT, HOUR);
        assertThat(stored(OUT)).isZero();

        Thread.currentThread().interrupt();
        transaction.commit();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(stored(OUT)).isEqualTo(2);
        assertThat(admin.describeTopic(OUT).join().scheduled()).isOne();
        assertThat(queueStats().acknowledged()).isEqualTo(2);
        assertThatThrownBy(transaction::rollback).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> transaction.send(OUT, RECEIPT)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void rolledBackJobWaitsForTheBackoffByDefault() {
        admin.alterGroup(GROUP, GroupSettings.QUEUE.withBackoff(HOUR).withBackoffMax(HOUR))
                .join();
        publish("a", "b");
        QueueReceiver receiver =
                client.receiver(ReceiverConfig.group(GROUP, TOPIC).build());
        Transaction transaction = client.transaction();
        transaction.ack(next(receiver));

        transaction.rollback();

        assertThat(remaining(receiver)).containsExactly("b#1");
    }

    @Test
    void refusedCommitStoresNothingAndRedeliversInOrder() {
        publish("a", "b");
        QueueReceiver receiver = client.receiver(receiving().build());
        Transaction transaction = client.transaction();
        transaction.ack(next(receiver));
        transaction.send(OUT, RECEIPT);
        transaction.send("missing", RECEIPT);

        assertFails("TOPIC_NOT_FOUND", transaction::commit);

        assertThat(transaction.resolve()).isFalse();
        assertThat(stored(OUT)).isZero();
        assertThat(remaining(receiver)).containsExactly("a#2", "b#1");
    }

    @Test
    @Tag("slow")
    void commitAfterAnOutageTakesOverAPrefetchedRedeliveryUnlessItWasProcessedAgain() throws Exception {
        publish("a", "b");
        try (Relay relay = new Relay(broker.port());
                MqClient other = relay.client()) {
            QueueReceiver receiver = other.receiver(receiving().build());
            Transaction first = other.transaction();
            Transaction second = other.transaction();
            first.ack(next(receiver));
            second.ack(next(receiver));
            relay.cut();
            eventually(() ->
                    assertThat(List.of(explain(0).state(), explain(1).state())).containsOnly(DeliveryState.READY));
            // Otherwise the renewals after the outage would revive both leases.
            try (QueueReceiver rival = client.receiver(receiving().prefetch(0).build())) {
                rival.settle(List.of(next(rival), next(rival)), SettleException.release())
                        .join();
            }
            relay.resume();
            first.ack(next(receiver));
            CompletableFuture<Void> prefetched = new CompletableFuture<>();
            receiver.onAvailable(Runnable::run, () -> prefetched.complete(null));
            prefetched.get();

            second.commit();
            assertFails("LEASE_LOST", first::commit);

            assertThat(remaining(receiver)).containsExactly("a#3");
        }
    }

    @Test
    void commitsThatAFullDiskRefusesUseOnlyOneAttempt() throws IOException {
        publish("a", "b");
        QueueReceiver receiver = client.receiver(receiving().build());
        broker.restartWithFullDisk();

        for (int i = 0; i < 2; i++) {
            Transaction transaction = client.transaction();
            transaction.ack(next(receiver));
            transaction.send(OUT, RECEIPT);
            assertFails("DISK_FULL", transaction::commit);
        }

        assertThat(remaining(receiver)).containsExactly("a#2", "b#1");
    }

    @Test
    void timeoutRollsBackAndReturnsMessagesThatAreAddedLater() {
        publish("a");
        QueueReceiver receiver = client.receiver(receiving().build());
        Transaction transaction = client.transaction(Duration.ofMillis(1));
        eventually(() -> assertFails(MqException.TRANSACTION_TIMEOUT, () -> transaction.send(OUT, RECEIPT)));

        assertFails(MqException.TRANSACTION_TIMEOUT, () -> transaction.ack(next(receiver)));
        assertFails(MqException.TRANSACTION_TIMEOUT, transaction::commit);

        assertThat(remaining(receiver)).containsExactly("a#2");
    }

    @Test
    void sendBeyondTheLimitIsRefusedAndTheRestCommits() {
        try (MqClient limited = MqClient.forAddress("127.0.0.1", broker.port())
                .transactionBytesMax(64 << 10)
                .build()) {
            Transaction transaction = limited.transaction();
            transaction.send(OUT, Message.of(new byte[65_500]));

            assertFails(MqException.TRANSACTION_TOO_LARGE, () -> transaction.send(OUT, RECEIPT));

            transaction.commit();
            assertThat(stored(OUT)).isOne();
        }
    }

    @Test
    void lostResponseIsResolvedWithoutADuplicate() throws IOException {
        try (Relay relay = new Relay(broker.port());
                MqClient other = relay.client()) {
            other.admin().describeTopic(OUT).join();
            Transaction transaction = other.transaction();
            transaction.send(OUT, RECEIPT);
            relay.dropResponses();
            CompletableFuture<Void> commit = CompletableFuture.runAsync(transaction::commit);
            eventually(() -> assertThat(stored(OUT)).isOne());
            relay.cut();
            relay.resume();

            commit.join();

            assertThat(stored(OUT)).isOne();
        }
    }

    @Test
    void responseThatTheTransportRefusesIsNotTakenForARollback() {
        try (MqClient limited = MqClient.forAddress("127.0.0.1", broker.port())
                .frameBytesMax(1024)
                .build()) {
            Transaction transaction = limited.transaction();
            for (int i = 0; i < 200; i++) {
                transaction.schedule(OUT, RECEIPT, HOUR.plusSeconds(i));
            }

            transaction.commit();

            assertThat(admin.describeTopic(OUT).join().scheduled()).isEqualTo(200);
        }
    }

    @Test
    void unknownOutcomeCanBeResolvedWhenTheServerIsBack() throws IOException {
        try (Relay relay = new Relay(broker.port());
                MqClient other =
                        relay.builder().deadline(Duration.ofMillis(250)).build()) {
            eventually(() -> assertThat(other.admin().describeTopic(OUT)).succeedsWithin(HOUR));
            Transaction transaction = other.transaction();
            transaction.send(OUT, RECEIPT);
            relay.dropResponses();
            assertFails(MqException.OUTCOME_UNKNOWN, transaction::commit);
            relay.cut();
            relay.resume();

            eventually(() -> assertThatCode(transaction::resolve).doesNotThrowAnyException());

            assertThat(stored(OUT)).isEqualTo(transaction.resolve() ? 1 : 0);
        }
    }

    @Test
    void workerAcksOnlyThroughTheCommit() {
        publish("k:a", "k:b");
        work(config().prefetch(1), message -> {
            try (Transaction transaction = client.transaction()) {
                transaction.ack(message);
                transaction.send(OUT, RECEIPT);
                if (message.attempt() > 1) {
                    transaction.commit();
                    throw SettleException.reject("too late");
                }
            }
        });

        eventually(() -> assertThat(settled).containsExactly("k:a DELAYED", "k:a DONE", "k:b DELAYED", "k:b DONE"));
        assertThat(stored(OUT)).isEqualTo(2);
    }

    @Test
    void rollbackRewindsTheConsumerAndNoCommitSkipsOrRepeatsAMessage() {
        publish("a", "b", "c");
        Consumer consumer = client.consumer(reading().build());
        List<ConsumedMessage> messages = poll(consumer, 3);
        transform(consumer, messages.subList(0, 1)).commit();
        assertFails(MqException.PARTITION_LOST, transform(consumer, messages.subList(0, 1))::commit);

        transform(consumer, messages.subList(1, 2)).rollback();

        assertFails(MqException.PARTITION_LOST, transform(consumer, messages.subList(2, 3))::commit);
        List<ConsumedMessage> again = poll(consumer, 2);
        assertThat(again).extracting(ConsumedMessage::payloadText).containsExactly("b", "c");
        transform(consumer, again).commit();
        assertThat(stored(OUT)).isEqualTo(3);
        assertThat(admin.describeGroup("readers").join().lag()).isZero();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void pollContinuesAfterARollbackThatLeavesMessagesInTheBuffer() {
        try (Transaction batch = client.transaction()) {
            batch.send(TOPIC, Message.of("a"));
            batch.send(TOPIC, Message.of("b"));
            batch.commit();
        }
        Consumer consumer = client.consumer(reading().pollMessagesMax(1).build());

        transform(consumer, poll(consumer, 1)).rollback();

        assertThat(poll(consumer, 2)).extracting(ConsumedMessage::payloadText).containsExactly("a", "b");
    }

    @Test
    void replacedConsumerCannotCommit() {
        publish("a");
        Consumer zombie = client.consumer(reading().consumerId("one").build());
        Transaction stale = transform(zombie, poll(zombie, 1));
        Consumer successor = client.consumer(reading().consumerId("one").build());
        Transaction current = transform(successor, poll(successor, 1));

        assertFails("COMMIT_FENCED", stale::commit);

        current.commit();
        assertThat(stored(OUT)).isOne();
    }

    @Test
    void consumerWithAutomaticCommitsIsRefused() {
        Consumer consumer =
                client.consumer(ConsumerConfig.group("readers", TOPIC).build());

        assertThatThrownBy(() -> transform(consumer, List.of())).hasMessageContaining("manualCommit");
    }

    private static ConsumerConfig.Builder reading() {
        return ConsumerConfig.group("readers", TOPIC).manualCommit();
    }

    private static List<ConsumedMessage> poll(Consumer consumer, int count) {
        List<ConsumedMessage> messages = new ArrayList<>();
        while (messages.size() < count && !Thread.currentThread().isInterrupted()) {
            messages.addAll(consumer.poll(HOUR));
        }
        return messages;
    }

    private Transaction transform(Consumer consumer, List<ConsumedMessage> messages) {
        Transaction transaction = client.transaction();
        transaction.commitOffsets(consumer, messages);
        messages.forEach(message -> transaction.send(OUT, Message.of(message.payload())));
        return transaction;
    }

    private static void assertFails(String reason, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(MqException.class, failure -> {
            assertThat(failure.reason()).as(failure.getMessage()).isEqualTo(reason);
            assertThat(failure.isOutcomeUnknown()).isEqualTo(reason.equals(MqException.OUTCOME_UNKNOWN));
        });
    }
}
