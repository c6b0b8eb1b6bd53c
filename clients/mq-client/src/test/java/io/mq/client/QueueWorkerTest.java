package io.mq.client;

import static io.mq.client.FakeBroker.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueueWorkerTest extends WithRealBroker {

    private final CountDownLatch listenerLatch = new CountDownLatch(1);

    @AfterEach
    void letListenersEnd() {
        listenerLatch.countDown();
    }

    @Test
    void listenerOutcomeDeterminesSettlement() {
        publish("ack", "throw", "error", "delay", "reject", "park", "release");
        Set<String> seen = ConcurrentHashMap.newKeySet();
        work(config(), message -> {
            switch (seen.add(message.payloadText()) ? message.payloadText() : "ack") {
                case "throw" -> throw new IOException("no mail server");
                case "error" -> throw new StackOverflowError();
                case "delay" -> throw SettleException.nack(HOUR, "busy");
                case "reject" -> throw SettleException.reject("no address");
                case "park" -> throw SettleException.park(null);
                case "release" -> throw SettleException.release();
                default -> {}
            }
        });

        eventually(() -> assertThat(settled)
                .containsExactlyInAnyOrder(
                        "ack DONE",
                        "throw DELAYED",
                        "throw DONE",
                        "error DELAYED",
                        "error DONE",
                        "delay DELAYED",
                        "reject DEAD",
                        "park PARKED",
                        "release READY",
                        "release DONE"));
        assertThat(deliveries).contains("throw#2").doesNotContain("release#2");
        assertThat(explain(3).until().orElseThrow()).isAfter(Instant.now().plus(HOUR.dividedBy(2)));
        assertThat(explain(4).reason()).contains("no address");
    }

    @Test
    void deadLetterReasonHasLastExceptionAndItsRootCause() {
        admin.alterGroup(GROUP, GroupSettings.NONE.withMaxAttempts(2)).join();
        publish("a");
        work(config(), message -> {
            throw new IOException("no mail server" + "!".repeat(5 << 20), new IOException("refused"));
        });

        eventually(() -> assertThat(settled).containsExactly("a DELAYED", "a DEAD"));
        assertThat(explain(0).reason().orElseThrow())
                .startsWith("java.io.IOException: no mail server")
                .endsWith("caused by: java.io.IOException: refused");
        assertThat(explain(0).cause()).contains("attempts_exhausted");
    }

    @Test
    void blockedListenerDoesNotDelayOtherMessagesOfItsResponse() {
        publish("a", "b", "c", "d", "e", "f");

        work(config().concurrency(2).prefetch(6), message -> {
            if (message.offset() == 0) {
                listenerLatch.await();
            }
        });

        eventually(() -> assertThat(settled).containsExactly("b DONE", "c DONE", "d DONE", "e DONE", "f DONE"));
    }

    @Test
    void failureThatCannotBeDescribedDoesNotStopTheWorker() {
        publish("a", "b");

        work(config().prefetch(2), message -> {
            if (message.offset() == 0 && message.attempt() == 1) {
                throw new FaultyException();
            }
        });

        eventually(() -> assertThat(settled).contains("a DELAYED", "b DONE"));
    }

    private static final class FaultyException extends Exception {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new StackOverflowError();
        }
    }

    @Test
    void messagesOfCompactResponseHaveTopicIdAndTimestamp() {
        Instant start = Instant.now().minusSeconds(1);
        publish("a", "b", "c", "d");
        List<LeasedMessage> messages = new CopyOnWriteArrayList<>();

        work(config().prefetch(4), messages::add);

        eventually(() -> assertThat(settled).hasSize(4));
        assertThat(messages).allSatisfy(message -> {
            assertThat(message.topic()).isEqualTo(TOPIC);
            assertThat(message.messageId()).matches("[0-9]+-0-" + message.offset());
            assertThat(message.timestamp()).isAfter(start);
        });
    }

    @Test
    void respectsPrefetchAndConcurrencyLimits() {
        publish("a", "b", "c", "d", "e", "f", "g", "h");
        work(config().concurrency(3).prefetch(5).consumerId("w1"), message -> listenerLatch.await());

        eventually(() -> assertThat(deliveries).containsExactlyInAnyOrder("a#1", "b#1", "c#1"));
        assertThat(queueStats().leased()).isEqualTo(5);
        assertThat(explain(4).consumerId()).contains("w1");
        listenerLatch.countDown();
        eventually(() -> assertThat(queueStats().acknowledged()).isEqualTo(8));
    }

    @ParameterizedTest
    @CsvSource({"true, 4", "false, 2"})
    void nackBlocksLaterMessagesOfSameKeyWithoutUsingTheirAttempts(boolean keyRuns, int leased) {
        publish("k:1", "k:2", "k:3", "other:1");
        work(config().concurrency(4).keyRuns(keyRuns), message -> {
            listenerLatch.await();
            if (message.offset() == 1 && message.attempt() == 1) {
                throw SettleException.nack(HOUR, "later");
            }
        });
        eventually(() -> assertThat(deliveries).hasSize(2));
        assertThat(queueStats().leased()).isEqualTo(leased);
        listenerLatch.countDown();
        eventually(() -> assertThat(settled).containsExactlyInAnyOrder("k:1 DONE", "k:2 DELAYED", "other:1 DONE"));
        assertThat(explain(2).behindOffset()).hasValue(1);

        assertThat(queue.free(List.of(at(1))).join()).isOne();

        eventually(() -> assertThat(deliveries)
                .filteredOn(one -> one.startsWith("k"))
                .containsExactly("k:1#1", "k:2#1", "k:2#2", "k:3#1"));
    }

    @Test
    void keyOrderIsPreservedAcrossWorkersDespiteRandomNacks() {
        long seed = 22;
        int count = 3000;
        int keys = 30;
        admin.alterTopic(TOPIC, OptionalInt.of(3), TopicSettings.NONE).join();
        admin.alterGroup(GROUP, GroupSettings.NONE.withMaxAttempts(100)).join();
        producer = client.producer(TOPIC);
        publish(IntStream.range(0, count)
                .mapToObj(i -> i % keys + ":" + i / keys)
                .toArray(String[]::new));
        Map<String, List<Integer>> done = new ConcurrentHashMap<>();
        for (int prefetch : new int[] {3, 50, 2000}) {
            work(config().concurrency(3).prefetch(prefetch), message -> {
                if (new SplittableRandom(Objects.hash(seed, message.payloadText(), message.attempt())).nextInt(20)
                        == 0) {
                    throw SettleException.nack("by chance");
                }
                String[] parts = message.payloadText().split(":", 2);
                done.computeIfAbsent(parts[0], key -> new CopyOnWriteArrayList<>())
                        .add(Integer.valueOf(parts[1]));
            });
        }

        eventually(() ->
                assertThat(queueStats().acknowledged()).as("seed %d", seed).isEqualTo(count));
        assertThat(done.values())
                .as("seed %d", seed)
                .hasSize(keys)
                .containsOnly(IntStream.range(0, count / keys).boxed().toList());
    }

    @Test
    @Tag("slow")
    void renewsLeasesOfRunningAndPrefetchedMessages() {
        Duration lease = Duration.ofSeconds(3);
        publish("a", "b");
        work(config().lease(lease), message -> listenerLatch.await());
        eventually(() -> assertThat(deliveries).hasSize(1));
        Instant end = explain(1).until().orElseThrow();

        eventually(() -> assertThat(explain(1).until().orElseThrow()).isAfter(end.plus(lease)));
        listenerLatch.countDown();

        eventually(() -> assertThat(settled).containsExactly("a DONE", "b DONE"));
        assertThat(deliveries).containsExactly("a#1", "b#1");
    }

    @Test
    void settlesHeldMessagesAfterBrokerRestart() throws IOException {
        publish("k:1", "k:2", "c", "d");
        work(config().prefetch(3), message -> listenerLatch.await());
        eventually(() -> assertThat(deliveries).hasSize(1));

        broker.stop();
        listenerLatch.countDown();
        broker.start();

        eventually(() -> assertThat(settled).containsExactlyInAnyOrder("k:1 DONE", "k:2 DONE", "c DONE", "d DONE"));
        assertThat(deliveries).containsExactlyInAnyOrder("k:1#1", "k:2#1", "c#1", "d#1");
    }

    @Test
    void lostAckResponseReportsUnknownOutcomeAndCostsLaterMessagesNoAttempt() throws IOException {
        publish("k:1", "k:2", "k:3");
        Semaphore turns = new Semaphore(0);
        try (Relay relay = new Relay(broker.port());
                MqClient far = relay.client()) {
            work(far, config(), message -> turns.acquire());
            eventually(() -> assertThat(deliveries).hasSize(1));
            relay.dropResponses();
            turns.release();
            eventually(() -> assertThat(explain(0).state()).isEqualTo(DeliveryState.DONE));
            Instant end = explain(1).until().orElseThrow();

            relay.cut();
            relay.resume();

            eventually(() -> assertThat(settled).containsExactly("k:1 LEASE_LOST?"));
            assertThat(explain(1).until().orElseThrow()).as("renewed at once").isAfter(end);
            turns.release(2);
            eventually(() -> assertThat(settled).endsWith("k:2 DONE", "k:3 DONE"));
        }
        assertThat(deliveries).containsExactly("k:1#1", "k:2#1", "k:3#1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void dropsPrefetchedMessagesReassignedDuringDisconnect(boolean finishesMeanwhile) throws IOException {
        publish("k:1", "k:2", "c");
        AtomicReference<LeasedMessage> running = new AtomicReference<>();
        try (Relay relay = new Relay(broker.port());
                MqClient far = relay.client()) {
            work(far, config(), message -> {
                running.set(message);
                listenerLatch.await();
            });
            eventually(() -> assertThat(deliveries).hasSize(1));
            relay.cut();
            try (QueueWorker _ = client.worker(WorkerConfig.group(GROUP, TOPIC).build(), message -> {})) {
                eventually(() -> assertThat(queueStats().acknowledged()).isEqualTo(3));
            }

            if (!finishesMeanwhile) {
                relay.resume();
                eventually(() -> assertThat(running.get().isLeaseLost()).isTrue());
            }
            listenerLatch.countDown();
            relay.resume();
            publish("d");

            eventually(() -> assertThat(settled).containsExactly("k:1 LEASE_LOST", "d DONE"));
        }
        assertThat(deliveries).containsExactly("k:1#1", "d#1");
    }

    @Test
    void closeReleasesPrefetchedMessagesAndWaitsForRunningListener() {
        publish("a", "b", "c");
        QueueWorker worker = work(config(), message -> listenerLatch.await());
        eventually(() -> assertThat(deliveries).hasSize(1));

        CompletableFuture<Void> closed = CompletableFuture.runAsync(worker::close);
        work(config(), message -> {});

        eventually(() -> assertThat(settled).containsExactlyInAnyOrder("b DONE", "c DONE"));
        assertThat(closed).isNotDone();
        listenerLatch.countDown();
        closed.join();
        assertThat(settled).endsWith("a DONE");
        assertThat(deliveries).containsExactlyInAnyOrder("a#1", "b#1", "c#1");
        assertThat(worker.ended()).isCompleted();
    }

    @Test
    @Tag("slow")
    void closeTimeoutInterruptsListenerAndCountsAnAttempt() throws InterruptedException {
        publish("a");
        CountDownLatch left = new CountDownLatch(1);
        QueueWorker worker = work(config(), message -> {
            try {
                listenerLatch.await();
            } finally {
                left.countDown();
            }
        });
        eventually(() -> assertThat(deliveries).hasSize(1));

        worker.close(Duration.ZERO);

        left.await();
        assertThat(settled).containsExactly("a CLIENT_CLOSED");
        eventually(() -> assertThat(explain(0).attempts()).isOne());
    }

    @Test
    void listenerMayCloseItsOwnWorker() {
        CompletableFuture<QueueWorker> self = new CompletableFuture<>();
        publish("a", "b");
        self.complete(work(config(), message -> self.join().close(HOUR)));

        self.join().ended().join();

        assertThat(settled).containsExactly("a DONE");
    }

    @Test
    void deletedTopicEndsTheWorker() {
        QueueWorker worker = work(config(), message -> {});

        admin.deleteTopic(TOPIC).join();

        assertThatThrownBy(worker.ended()::join)
                .hasCauseInstanceOf(MqException.class)
                .hasMessageContaining("TOPIC_DELETED");
    }

    @Test
    void rejectsLogGroupAndInvalidArguments() {
        client.consumer(ConsumerConfig.group("readers", TOPIC).build());

        assertThatThrownBy(() -> work(WorkerConfig.group("readers", TOPIC), message -> {}))
                .hasMessageContaining("WRONG_ACK_MODE");
        assertThatThrownBy(() -> work(config().lease(Duration.ofMillis(1)), message -> {}))
                .hasMessageContaining("INVALID_ARGUMENT");
        assertThatThrownBy(config().concurrency(3).prefetch(2)::build)
                .hasMessageContaining("at least the concurrency of 3");
        assertThatThrownBy(() -> SettleException.nack(HOUR.negated(), "")).hasMessageContaining("0 to 366 days");
    }
}
