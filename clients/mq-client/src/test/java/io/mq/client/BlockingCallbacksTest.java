package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.internal.connection.Callbacks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that listeners and callbacks can block without a deadlock, even on futures that the client returns. */
class BlockingCallbacksTest extends WithRealBroker {

    /** Twice a consumer's listener thread limit on this machine. Tests use this many partitions or consumers. */
    private static final int MANY = 2 * Math.max(4, Runtime.getRuntime().availableProcessors());

    private void fill(String topic, int partitions, int messagesEach) {
        admin.createTopic(topic, partitions).join();
        try (Producer filler = client.producer(topic)) {
            IntStream.range(0, partitions * messagesEach)
                    .mapToObj(i -> filler.send(Message.of("m" + i).toPartition(i % partitions)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Test
    void listenerCanBlockOnSendWithoutDeadlock() {
        fill("in", MANY, 10);
        AtomicInteger forwarded = new AtomicInteger();

        client.consumer(ConsumerConfig.group("g", "in").build()).listen(message -> {
            producer.send(Message.of(message.payloadText())).join();
            forwarded.incrementAndGet();
        });

        eventually(() -> assertThat(forwarded).hasValue(MANY * 10));
    }

    @Test
    void listenerOnSingleThreadExecutorCanBlockOnClientFutures() {
        fill("in", 2, 3);
        ExecutorService one = Executors.newSingleThreadExecutor();
        AtomicInteger forwarded = new AtomicInteger();
        try (MqClient narrow = MqClient.forAddress("127.0.0.1", broker.port())
                .callbackExecutor(one)
                .build()) {
            Producer out = narrow.producer(TOPIC);
            Consumer consumer = narrow.consumer(ConsumerConfig.group("g", "in").build());

            consumer.listen(message -> {
                out.send(Message.of("a")).thenApply(Published::offset).get();
                out.schedule(Message.of("b"), HOUR).get(1, TimeUnit.MINUTES);
                narrow.admin().describeTopic(TOPIC).join();
                consumer.commitSync();
                forwarded.incrementAndGet();
            });

            eventually(() -> assertThat(forwarded).hasValue(6));
        } finally {
            one.shutdownNow();
        }
    }

    @Test
    void blockedListenersDoNotDelayOtherConsumersOrProducers() {
        fill("in", MANY, 1);
        CountDownLatch release = new CountDownLatch(1);
        Set<Integer> blocked = ConcurrentHashMap.newKeySet();
        try {
            for (int i = 0; i < MANY; i++) {
                int number = i;
                client.consumer(ConsumerConfig.alone("in").build()).listen(message -> {
                    blocked.add(number);
                    release.await();
                });
            }
            eventually(() -> assertThat(blocked).hasSize(MANY));

            CompletableFuture<String> received = new CompletableFuture<>();
            client.consumer(ConsumerConfig.alone(TOPIC).build())
                    .listen(message -> received.complete(message.payloadText()));

            assertThat(producer.send(Message.of("bystander"))).succeedsWithin(Duration.ofSeconds(20));
            assertThat(received).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("bystander");
        } finally {
            release.countDown();
        }
    }

    @Test
    void slowListenerDoesNotStarvePartitions() {
        fill("in", MANY, 1000);
        Set<TopicPartition> served = ConcurrentHashMap.newKeySet();

        client.consumer(ConsumerConfig.alone("in").build()).listen(message -> {
            served.add(message.topicPartition());
            Thread.sleep(50);
        });

        eventually(() -> assertThat(served).hasSize(MANY));
    }

    @Test
    void sendCallbackCanWaitForAnotherSendButNotFlush() {
        CompletableFuture<Long> second = new CompletableFuture<>();
        CompletableFuture<RuntimeException> flushed = new CompletableFuture<>();

        producer.send(Message.of("first"), (published, failure) -> {
            second.complete(producer.send(Message.of("second")).join().offset());
            try {
                producer.flush();
            } catch (IllegalStateException e) {
                flushed.complete(e);
            }
        });

        assertThat(second).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(1L);
        assertThat(flushed.join()).hasMessageContaining("send callback");
    }

    @Test
    void closeInSendCallbackDoesNotBlockOrLosePendingMessages() {
        CompletableFuture<CompletableFuture<Published>> second = new CompletableFuture<>();

        producer.send(Message.of("first"), (published, failure) -> {
            CompletableFuture<Published> sent = producer.send(Message.of("second"));
            producer.close(Duration.ofHours(1));
            second.complete(sent);
        });

        assertThat(second.thenCompose(sent -> sent).thenApply(Published::offset))
                .succeedsWithin(Duration.ofSeconds(20))
                .isEqualTo(1L);
    }

    @Test
    void callbackCanWaitForMessagesOfSplitBatch() {
        admin.createTopic(
                        "small",
                        1,
                        new TopicSettings(
                                Optional.empty(), OptionalLong.empty(), OptionalInt.of(100), Optional.empty()))
                .join();
        Producer small = client.producer("small");
        CompletableFuture<List<Long>> offsets = new CompletableFuture<>();

        small.send(Message.of("first"), (published, failure) -> {
            List<CompletableFuture<Published>> sent = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                sent.add(small.send(Message.of("x".repeat(i == 3 ? 2000 : 1))));
            }
            offsets.complete(sent.stream()
                    .map(one -> one.handle((stored, refusal) -> stored == null ? -1 : stored.offset())
                            .join())
                    .toList());
        });

        assertThat(offsets).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(List.of(1L, 2L, 3L, -1L, 4L, 5L));
    }

    @Test
    void messageIsRedeliveredAfterListenerThrowsError() {
        publish("a");
        AtomicBoolean hasFailed = new AtomicBoolean();
        CompletableFuture<String> received = new CompletableFuture<>();

        client.consumer(ConsumerConfig.alone(TOPIC).build()).listen(message -> {
            if (!hasFailed.getAndSet(true)) {
                throw new StackOverflowError();
            }
            received.complete(message.payloadText());
        });

        assertThat(received).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("a");
    }

    @Test
    void seekPastPoisonMessageStopsRetries() {
        publish("poison", "sound");
        CompletableFuture<Void> failed = new CompletableFuture<>();
        CompletableFuture<String> received = new CompletableFuture<>();
        Consumer consumer = client.consumer(ConsumerConfig.group("g", TOPIC).build());
        consumer.listen(message -> {
            if (message.offset() == 0) {
                failed.complete(null);
                throw new IllegalArgumentException("unreadable");
            }
            received.complete(message.payloadText());
        });
        failed.join();

        consumer.seek(new TopicPartition(TOPIC, 0), StartFrom.offset(1)).join();

        assertThat(received).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("sound");
    }

    @Test
    void interruptFlagIsClearedBetweenListenerTasks() {
        Callbacks callbacks = new Callbacks(null, null, null);
        Executor executor = callbacks.forListener(() -> false);
        CompletableFuture<Void> allQueued = new CompletableFuture<>();

        List<CompletableFuture<Boolean>> beganInterrupted = IntStream.range(0, MANY)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> {
                            boolean isInterrupted = Thread.currentThread().isInterrupted();
                            allQueued.join();
                            Thread.currentThread().interrupt();
                            return isInterrupted;
                        },
                        executor))
                .toList();
        allQueued.complete(null);

        assertThat(beganInterrupted).extracting(CompletableFuture::join).containsOnly(false);
        callbacks.close();
    }

    @Test
    void continuationsNeverRunOnEventLoop() {
        Consumer consumer = client.consumer(ConsumerConfig.group("g", TOPIC).build());
        Set<String> threads = ConcurrentHashMap.newKeySet();

        for (int i = 0; i < 20; i++) {
            Stream.of(
                            producer.send(Message.of("a")),
                            producer.schedule(Message.of("b"), HOUR),
                            admin.describeTopic("missing"),
                            consumer.commitAsync(),
                            consumer.commitAsync(Map.of(new TopicPartition("other", 0), 1L)))
                    .map(future -> future.handle((value, failure) ->
                            threads.add(Thread.currentThread().getName())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(threads)
                .isSubsetOf("mq-client-callbacks", Thread.currentThread().getName());
    }
}
