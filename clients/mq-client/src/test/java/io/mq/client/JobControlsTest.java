package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.message.topic.DeduplicationId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobControlsTest extends WithRealBroker {

    private static Message once(String id) {
        return Message.of(id).withDeduplicationId(id);
    }

    private static List<Published> sendAll(Producer through, int count, IntFunction<Message> messages) {
        var sent =
                IntStream.range(0, count).mapToObj(messages).map(through::send).toList();
        through.flush();
        assertThat(sent).allMatch(CompletableFuture::isDone);
        return sent.stream().map(CompletableFuture::join).toList();
    }

    private List<String> payloads() {
        try (QueueReceiver receiver = client.receiver(receiving().build())) {
            return Stream.generate(() -> next(receiver).payloadText())
                    .limit(stored(TOPIC))
                    .toList();
        }
    }

    @Test
    void messagesWithAndWithoutIdsKeepTheirOrder() {
        List<Published> first = sendAll(producer, 3000, i -> i > 2900 && i % 7 < 2 ? Message.of("") : once("m" + i));
        List<Published> again = sendAll(producer, 2900, i -> once("m" + i));

        assertThat(first)
                .allMatch(each -> !each.duplicate() && each.durability().isPresent())
                .map(Published::offset)
                .isSorted();
        assertThat(again)
                .allMatch(Published::duplicate)
                .map(Published::offset)
                .isEqualTo(LongStream.range(0, 2900).boxed().toList());
        assertThat(stored(TOPIC)).isEqualTo(3000);
        assertThat(producer.bufferedBytes()).isZero();
    }

    @Test
    void producerChoosesTheSamePartitionAsTheBroker() {
        admin.createTopic("wide", 7, TopicSettings.NONE.withDeduplicationWindow(HOUR))
                .join();

        List<Published> sent = sendAll(client.producer("wide"), 200, i -> once("é" + i % 20));

        for (int i = 0; i < 20; i++) {
            assertThat(sent.get(i).partition())
                    .isEqualTo(
                            DeduplicationId.parse("id", "é" + i).orElseThrow().partition(7));
        }
        assertThat(stored("wide")).isEqualTo(20);
        assertThat(admin.describeTopic("wide").join().settings().deduplicationWindow())
                .contains(HOUR);
    }

    @Test
    void invalidMessageFailsAlone() {
        var sent = IntStream.range(0, 50)
                .mapToObj(i -> i == 30 ? once("bad").withHeader("h", "x".repeat(65_600)) : once("m" + i))
                .map(producer::send)
                .toList();
        producer.flush();

        assertThat(sent.get(30)).isCompletedExceptionally();
        assertThat(stored(TOPIC)).isEqualTo(49);
        assertThatThrownBy(() -> once("")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void unavailableDurabilityIsRefused() {
        Producer demanding = client.producer(
                ProducerConfig.builder(TOPIC).durability(Durability.REPLICATED).build());

        assertThatThrownBy(() -> sendAll(demanding, 10, i -> once("m" + i))).hasMessageContaining("cannot replicate");
        assertThat(stored(TOPIC)).isZero();
    }

    @Test
    void lostResponseStoresNothingTwice() throws IOException {
        try (Relay relay = new Relay(broker.port());
                MqClient relayed = relay.client()) {
            Producer sender = relayed.producer(TOPIC);
            relay.dropResponses();
            var sent = Stream.of(once("a"), once("b"), Message.of("c"))
                    .map(sender::send)
                    .toList();
            eventually(() -> assertThat(stored(TOPIC)).isPositive());
            relay.cut();
            relay.resume();

            assertThat(sent).map(each -> each.join().offset()).containsExactly(0L, 1L, 2L);
        }
    }

    @Test
    void unansweredMessageTimesOutWithAnUnknownOutcome() throws IOException {
        try (Relay relay = new Relay(broker.port());
                MqClient relayed = relay.client()) {
            Producer sender = relayed.producer(ProducerConfig.builder(TOPIC)
                    .deliveryTimeout(Duration.ofSeconds(1))
                    .build());
            relay.dropResponses();

            assertThatThrownBy(() -> sender.send(once("a")).join())
                    .cause()
                    .matches(failure -> ((MqException) failure).isOutcomeUnknown());
            assertThat(sender.bufferedBytes()).isZero();
            relay.cut();
        }
    }

    @Test
    void repeatedScheduleReturnsTheFirstScheduleId() {
        Scheduled first = producer.schedule(once("a"), HOUR).join();

        assertThat(producer.schedule(once("a"), HOUR).join())
                .isEqualTo(new Scheduled(0, first.scheduleId(), OptionalLong.empty(), true));
    }

    private void commit(Message... messages) {
        try (Transaction transaction = client.transaction()) {
            Stream.of(messages).forEach(message -> transaction.send(TOPIC, message));
            transaction.commit();
        }
    }

    @Test
    void transactionLeavesOutRepeatsAndKeepsItsOrder() {
        commit(once("a"));
        commit(Message.of("b"), once("c"), once("a"), once("c"), Message.of("d"));

        assertThat(payloads()).containsExactly("a", "b", "c", "d");
    }

    @Test
    void everyMessageOfTheLargestTransactionCanHaveAnId() {
        commit(once("9999"));
        commit(IntStream.range(0, 10_000).mapToObj(i -> once("" + i)).toArray(Message[]::new));

        assertThat(stored(TOPIC)).isEqualTo(10_000);
    }

    @Test
    void idsCountTowardsTheSizeOfATransaction() {
        Message[] messages = IntStream.range(0, 10_000)
                .mapToObj(i -> Message.of("").withDeduplicationId("\uD83D\uDE00".repeat(250) + i))
                .toArray(Message[]::new);

        assertThatThrownBy(() -> commit(messages))
                .isInstanceOfSatisfying(
                        MqException.class, e -> assertThat(e.reason()).isEqualTo("TRANSACTION_TOO_LARGE"));
        assertThat(stored(TOPIC)).isZero();
    }

    @Test
    void fullMemoryRefusesNewIdsWithoutUsingUpAttempts() {
        // The transactor, the producer and the group need the same share, so they must exist first.
        commit(once("a"));
        producer.send(once("a")).join();
        try (QueueReceiver receiver = client.receiver(receiving().build())) {
            LeasedMessage job = next(receiver);
            broker.fillMetadataMemory();

            assertThat(producer.send(once("a")).join().duplicate()).isTrue();
            assertThatThrownBy(() -> producer.send(once("b")).join()).hasMessageContaining("deduplication ids");
            for (int i = 0; i < 2; i++) {
                try (Transaction transaction = client.transaction()) {
                    transaction.ack(job);
                    transaction.send(TOPIC, once("b"));
                    assertThatThrownBy(transaction::commit).hasMessageContaining("deduplication ids");
                }
                job = next(receiver);
                assertThat(job.attempt()).isEqualTo(2);
            }
        }
        assertThat(stored(TOPIC)).isOne();
    }

    @Test
    void resumedWorkerTakesTheUrgentMessageFirst() {
        GroupInfo.Pause pause = admin.pauseGroup(GROUP, HOUR).join();
        admin.alterGroup(GROUP, GroupSettings.NONE.withRateLimit(500).withConcurrencyLimit(1))
                .join();
        work(config().priorityOrder(true), message -> {});
        publish("ordinary");
        producer.send(Message.of("urgent").withPriority(9)).join();

        GroupInfo paused = admin.describeGroup(GROUP).join();
        assertThat(paused.pause()).contains(pause);
        assertThat(pause.until()).contains(pause.since().plus(HOUR));
        assertThat(paused.settings().rateLimit()).hasValue(500);
        assertThat(paused.settings().concurrencyLimit()).hasValue(1);
        admin.resumeGroup(GROUP).join();

        eventually(() -> assertThat(deliveries).containsExactly("urgent#1", "ordinary#1"));
    }

    @Test
    void groupWithSettingsIsPrunedOnlyByForce() {
        Admin admin = client.admin();
        admin.alterGroup("old", GroupSettings.LOG.withFilter("a = 'b'")).join();
        PruneOptions options = PruneOptions.idleFor(Duration.ZERO).withPrefix("old");

        assertThat(admin.pruneGroups(options).join())
                .map(IdleGroup::keptBecause)
                .containsExactly(Optional.of("settings"));
        assertThat(admin.pruneGroups(options.withForce().withDryRun()).join()).hasSize(1);
        assertThat(admin.pruneGroups(options.withForce()).join())
                .map(IdleGroup::name)
                .containsExactly("old");
        assertThat(admin.pruneGroups(options).join()).isEmpty();
    }
}
