package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueReceiverTest extends WithRealBroker {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100})
    void pollWithoutWaitingFindsWhatWasJustPublished(int prefetch) {
        QueueReceiver receiver = client.receiver(receiving().prefetch(prefetch).build());
        for (int i = 0; i < 10; i++) {
            publish("k:" + i, "plain");
            assertThat(remaining(receiver)).containsExactlyInAnyOrder("k:" + i + "#1", "plain#1");
        }
    }

    @Test
    void nothingIsLeasedBeforeTheFirstPollOrAheadOfPollsWithoutPrefetch() {
        client.receiver(receiving().build());
        QueueReceiver frugal = client.receiver(receiving().prefetch(0).build());
        assertThat(frugal.poll(Duration.ZERO)).isEmpty();
        publish("a", "b", "c");
        next(frugal);

        assertThat(remaining(client.receiver(receiving().build()))).containsExactly("b#1", "c#1");
    }

    @Test
    void messageThatIsLostInTransitReturnsBeforeLaterOnes() throws IOException {
        publish("held");
        try (Relay relay = new Relay(broker.port());
                MqClient other = relay.client()) {
            QueueReceiver receiver = other.receiver(receiving().lease(HOUR).build());
            LeasedMessage held = next(receiver);
            relay.dropResponses();
            publish("lost");
            eventually(() -> assertThat(queueStats().leased()).isEqualTo(2));
            broker.stop();
            relay.cut();
            broker.start();
            publish("later");

            relay.resume();

            assertThat(next(receiver).payloadText()).isEqualTo("lost");
            assertThat(next(receiver).payloadText()).isEqualTo("later");
            receiver.ackAsync(List.of(held)).join();
        }
    }

    @Test
    void stalledReceiverReturnsItsGrownWindowWithoutLosingOrderOrAttempts() {
        List<String> sent = IntStream.range(0, 150).mapToObj(i -> "k:" + i).toList();
        publish(sent.toArray(String[]::new));
        QueueReceiver receiver = client.receiver(receiving().prefetch(2, 50).build());
        receiver.ack(Stream.generate(() -> next(receiver)).limit(100).toList());

        eventually(() -> assertThat(queueStats().leased()).isLessThanOrEqualTo(2));
        assertThat(remaining(receiver))
                .isEqualTo(sent.stream().skip(100).map(text -> text + "#1").toList());
    }

    @Test
    void warningAboutASelectorIsLoggedOnce() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(MqClient.class.getName());
        log.setFilter(line -> lines.add(new SimpleFormatter().formatMessage(line)));
        try {
            client.receiver(receiving().selector("jms:retry-count > 3").build());
            client.receiver(receiving().selector("jms:retry-count > 3").build());
        } finally {
            log.setFilter(null);
        }

        assertThat(lines).filteredOn(line -> line.contains("retry-count")).hasSize(1);
    }

    @Test
    void lazyAcksAreSentUnpromptedAndBeforeACloseReturns() {
        publish("a", "b");
        QueueReceiver receiver = client.receiver(receiving().build());
        receiver.ackInBackground(next(receiver), true).join();

        var stored = receiver.ackInBackground(next(receiver), true);
        receiver.close();

        assertThat(stored).isCompleted();
    }

    @Test
    void prefetchStopsAtTheMessageAndByteLimits() {
        QueueReceiver few = client.receiver(receiving().prefetch(2).build());
        QueueReceiver small = client.receiver(receiving().prefetchBytes(100).build());
        assertThat(few.pollBuffered()).isEmpty();
        publish("a", "b", "x".repeat(200));
        eventually(() -> assertThat(queueStats().leased()).isEqualTo(2));
        assertThat(small.pollBuffered()).isEmpty();
        eventually(() -> assertThat(queueStats().leased()).isEqualTo(3));
        publish("d");

        assertThat(remaining(client.receiver(receiving().prefetch(0).build()))).containsExactly("d#1");
        publish("e");
        assertThat(remaining(small)).hasSize(2).endsWith("e#1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "k:"})
    void redeliveryKeepsTheOrderAndCountsAttemptsOnlyForPolledMessages(String key) {
        publish(key + "a", key + "b", key + "c", key + "d", key + "e");
        QueueReceiver receiver = client.receiver(receiving().prefetch(2).build());
        for (int i = 0; i < 2; i++) {
            receiver.redeliver(List.of(next(receiver), next(receiver)));
        }

        assertThat(remaining(receiver))
                .containsExactly(key + "a#3", key + "b#3", key + "c#1", key + "d#1", key + "e#1");
    }

    @Test
    void redeliveryThatNeedsSeveralRequestsCountsAnAttemptForEachMessageOfAKey() {
        String[] payloads = new String[200];
        Arrays.fill(payloads, "k:a");
        publish(payloads);
        QueueReceiver receiver = client.receiver(receiving().build());
        List<LeasedMessage> polled =
                Stream.generate(() -> next(receiver)).limit(payloads.length).toList();

        receiver.settle(polled, SettleException.nack(Duration.ZERO, "x".repeat(500)))
                .join();

        assertThat(remaining(receiver)).hasSameSizeAs(payloads).containsOnly("k:a#2");
    }

    @Test
    @Tag("slow")
    void closedReceiverEndsAlthoughTheServerStaysAway() throws IOException {
        publish("a");
        try (Relay relay = new Relay(broker.port());
                MqClient other =
                        relay.builder().deadline(Duration.ofMillis(500)).build()) {
            QueueReceiver receiver = await().atMost(HOUR)
                    .ignoreExceptionsMatching(failure -> failure instanceof MqException error
                            && (error.isRetryable() || error.code() == Code.DEADLINE_EXCEEDED))
                    .until(() -> other.receiver(receiving().build()), Objects::nonNull);
            LeasedMessage message = next(receiver);
            relay.cut();
            receiver.close();
            var ack = receiver.ackAsync(List.of(message));

            eventually(() -> assertThat(receiver.ended()).isDone());
            eventually(() -> assertThat(ack).isCompletedExceptionally());
        }
    }

    @Test
    void callbackAnnouncesMessagesAndTheClose() throws InterruptedException {
        Semaphore calls = new Semaphore(0);
        QueueReceiver receiver = client.receiver(receiving().prefetch(0).build());
        receiver.onAvailable(Runnable::run, calls::release);
        assertThat(receiver.pollBuffered()).isEmpty();
        publish("a");
        calls.acquire();
        assertThat(receiver.pollBuffered()).isPresent();

        receiver.close();

        calls.acquire();
        assertThat(receiver.poll(HOUR)).isEmpty();
    }

    @Test
    void closedReceiverReleasesItsPrefetchAndLeavesAfterItsLastSettlement() {
        publish("a", "b", "c");
        QueueReceiver receiver = client.receiver(receiving().build());
        List<LeasedMessage> first = List.of(next(receiver));
        Transaction transaction = client.transaction();
        transaction.ack(next(receiver));

        receiver.close();

        assertThat(explain(2).state()).isEqualTo(DeliveryState.READY);
        receiver.ack(first);
        assertThatThrownBy(() -> receiver.ack(first)).hasMessageContaining("LEASE_LOST");
        assertThat(receiver.ended()).isNotDone();
        transaction.commit();
        receiver.ended().join();
        assertThat(queueStats().acknowledged()).isEqualTo(2);
        admin.deleteGroup(GROUP).join();
    }

    @Test
    void closingTheClientNacksPolledMessages() {
        publish("a", "b");
        try (MqClient other = MqClient.forAddress("127.0.0.1", broker.port()).build()) {
            next(other.receiver(receiving().build()));
        }

        assertThat(remaining(client.receiver(receiving().build()))).containsExactly("a#2", "b#1");
    }

    @Test
    @Tag("slow")
    void polledMessageIsRenewedAndCanBeAckedAfterAReconnect() throws IOException {
        publish("a");
        try (Relay relay = new Relay(broker.port());
                MqClient other = relay.client()) {
            QueueReceiver receiver = other.receiver(
                    receiving().prefetch(0).lease(Duration.ofSeconds(6)).build());
            LeasedMessage message = next(receiver);
            var until = explain(0).until();
            eventually(() -> assertThat(explain(0).until()).isPresent().isNotEqualTo(until));
            relay.cut();
            relay.resume();

            receiver.ack(List.of(message));

            publish("b");
            assertThat(remaining(receiver)).containsExactly("b#1");
        }
    }

    @Test
    void selectorsApplyToReceivingAndBrowsing() {
        List.of("red", "blue", "green")
                .forEach(color -> producer.send(Message.of(color).withHeader("color", color))
                        .join());

        assertThat(remaining(client.receiver(
                        receiving().selector("jms:color = 'blue'").build())))
                .containsExactly("blue#1");
        assertThat(queue.browse("color <> 'red'", "").join().items())
                .extracting(message -> message.content().payloadText())
                .containsExactly("green");
        assertThatThrownBy(() -> client.receiver(receiving().selector("color =").build()))
                .hasMessageContaining("INVALID_ARGUMENT");
    }

    @Test
    void pollThrowsAfterAFatalError() {
        QueueReceiver receiver = client.receiver(receiving().build());
        admin.deleteTopic(TOPIC).join();

        assertThatThrownBy(() -> receiver.poll(HOUR)).hasMessageContaining("TOPIC_DELETED");
    }
}
