package io.mq.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Seeds;
import io.mq.core.error.BrokerException;
import io.mq.core.message.topic.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests races between threads: a message is appended, or a subscriber becomes ready, just as the subscription goes
 * idle.
 */
@Tag("slow")
class SubscriptionRaceTest {

    private static final int MESSAGES = 2000;
    private static final int SUBSCRIBERS = 4;

    /** Small enough that only a few messages fit into the tail cache, so that lagging subscribers read from disk. */
    private static final int TAIL_BYTES_MAX = 20_000;

    private static final int PING_PONGS = 20_000;
    private static final int CHANGES = 500;
    private static final int SPINS_BEFORE_YIELD = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private record Reader(RecordingSubscriber subscriber, Subscription subscription) {}

    private static void grantInPieces(List<Reader> readers, Random random) {
        int[] granted = new int[readers.size()];
        for (boolean isMore = true; isMore; ) {
            isMore = false;
            for (int i = 0; i < granted.length; i++) {
                int piece = Math.min(random.nextInt(20), MESSAGES - granted[i]);
                granted[i] += piece;
                readers.get(i).subscriber.grant(piece);
                readers.get(i).subscription.resume();
                isMore |= granted[i] < MESSAGES;
            }
            Thread.onSpinWait();
        }
    }

    /**
     * Covers sending from both the socket thread and the pool: only some subscribers have a socket thread, and only
     * some messages are still cached.
     */
    @Test
    void noWakeUpIsLostWhenAppendsRaceWithCreditGrants() {
        Seeds.forEach(8, random -> {
            ExecutorService pool = Executors.newFixedThreadPool(3);
            ExecutorService socket = Executors.newSingleThreadExecutor();
            try {
                DeliveryFixture fixture = new DeliveryFixture(pool, TAIL_BYTES_MAX);
                Topic topic = fixture.create("t", 1);
                List<Reader> readers = new ArrayList<>();
                for (int i = 0; i < SUBSCRIBERS; i++) {
                    RecordingSubscriber subscriber = new RecordingSubscriber(0).on(i % 2 == 0 ? socket : null);
                    readers.add(new Reader(subscriber, fixture.read(topic, subscriber)));
                }
                RecordingSubscriber eager = RecordingSubscriber.unlimited().on(socket);
                readers.add(new Reader(eager, fixture.read(topic, eager)));
                CompletableFuture<Void> publishing = CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < MESSAGES; i++) {
                        fixture.publish(topic, 0, "m" + i);
                    }
                });
                grantInPieces(readers.subList(0, SUBSCRIBERS), random);
                publishing.join();
                List<String> all =
                        IntStream.range(0, MESSAGES).mapToObj(i -> "m" + i).toList();
                for (Reader reader : readers) {
                    await().atMost(Duration.ofSeconds(20))
                            .pollInterval(Duration.ofMillis(5))
                            .until(() -> reader.subscriber.deliveries().size() == MESSAGES);
                    assertThat(reader.subscriber.payloads()).isEqualTo(all);
                    assertThat(reader.subscriber.violations()).isEmpty();
                }
            } finally {
                pool.shutdown();
                socket.shutdown();
            }
        });
    }

    /**
     * A subscriber whose readiness check takes a random time. The reader looks for new messages right after that check,
     * so the delay varies the timing of the race.
     */
    private static final class HesitantSubscriber implements MessageSubscriber {

        private static final int SPINS_MAX = 400;

        private final Random random;
        private final AtomicInteger delivered = new AtomicInteger();

        HesitantSubscriber(Random random) {
            this.random = random;
        }

        @Override
        public boolean isReady() {
            for (int i = random.nextInt(SPINS_MAX); i > 0; i--) {
                Thread.onSpinWait();
            }
            return true;
        }

        @Override
        public void deliver(Delivery delivery) {
            delivered.incrementAndGet();
        }

        @Override
        public void end(BrokerException reason) {}

        boolean hasSoon(int count) {
            return soon(() -> delivered.get() >= count);
        }
    }

    /**
     * Publishes each message only after the previous one has been delivered. Otherwise the next append would wake the
     * reader and hide a lost wake-up.
     */
    @Test
    void noWakeUpIsLostWhenAppendRacesWithReaderReachingLogEnd() {
        Seeds.forEach(1, random -> {
            ExecutorService pool = Executors.newSingleThreadExecutor();
            try {
                DeliveryFixture fixture = new DeliveryFixture(pool);
                Topic topic = fixture.create("t", 1);
                HesitantSubscriber subscriber = new HesitantSubscriber(random);
                fixture.read(topic, subscriber);
                for (int i = 1; i <= PING_PONGS; i++) {
                    fixture.publish(topic, 0, "m");
                    assertThat(subscriber.hasSoon(i))
                            .as("whether message %d arrives", i)
                            .isTrue();
                }
            } finally {
                pool.shutdown();
            }
        });
    }

    /** Runs both tasks on two threads, as close to simultaneously as possible. */
    private static void atOnce(Runnable first, Runnable second) {
        AtomicInteger ready = new AtomicInteger();
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> {
            meet(ready);
            first.run();
        });
        meet(ready);
        second.run();
        other.join();
    }

    private static void meet(AtomicInteger ready) {
        ready.incrementAndGet();
        for (int spins = 0; ready.get() < 2; spins++) {
            spin(spins);
        }
    }

    /**
     * One iteration of a busy-wait loop. It spins at first, to react quickly. Later it yields, because on a loaded host
     * the awaited thread may need this core.
     */
    @SuppressWarnings("ThreadPriorityCheck") // The yield only speeds up the test. Correctness does not depend on it.
    private static void spin(int spinsSoFar) {
        if (spinsSoFar < SPINS_BEFORE_YIELD) {
            Thread.onSpinWait();
        } else {
            Thread.yield();
        }
    }

    private static boolean soon(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (int spins = 0; !condition.getAsBoolean() && System.nanoTime() < deadline; spins++) {
            spin(spins);
        }
        return condition.getAsBoolean();
    }

    private interface Subscribing {
        Subscription to(DeliveryFixture fixture, Topic topic, Subscriber subscriber);
    }

    private static void subscribeDuringADeletion(Subscribing subscribing) {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            DeliveryFixture fixture = new DeliveryFixture(pool);
            for (int i = 0; i < CHANGES; i++) {
                Topic topic = fixture.create("t", 1);
                RecordingSubscriber subscriber = RecordingSubscriber.unlimited();
                AtomicBoolean isRefused = new AtomicBoolean();
                atOnce(
                        () -> {
                            try {
                                subscribing.to(fixture, topic, subscriber);
                            } catch (BrokerException e) {
                                isRefused.set(true);
                            }
                        },
                        () -> fixture.delete(topic));
                assertThat(soon(() -> isRefused.get() || subscriber.end() != null))
                        .as("whether subscriber %d is rejected or notified", i)
                        .isTrue();
                assertThat(soon(() -> fixture.subscriptions().count() == 0
                                && fixture.subscriptions().groupsWithMembers().isEmpty()))
                        .as("whether subscriber %d is fully removed", i)
                        .isTrue();
            }
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void subscriptionRacingWithTopicDeletionIsRejectedOrEnded() {
        subscribeDuringADeletion(DeliveryFixture::read);
    }

    @Test
    void joinRacingWithTopicDeletionIsRejectedOrEndedWithoutLeak() {
        subscribeDuringADeletion((fixture, topic, subscriber) -> fixture.join("g", "c", topic, subscriber));
    }

    @Test
    void subscriberReceivesPartitionAddedWhileSubscribing() {
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            DeliveryFixture fixture = new DeliveryFixture(pool);
            for (int i = 0; i < CHANGES; i++) {
                Topic topic = fixture.create("t", 1);
                RecordingSubscriber subscriber = RecordingSubscriber.unlimited();
                atOnce(() -> fixture.read(topic, subscriber), () -> fixture.alter(topic, 2));
                fixture.publish(topic, 1, "in the new partition");
                assertThat(soon(() -> !subscriber.deliveries().isEmpty()))
                        .as("whether subscriber %d gets the new partition", i)
                        .isTrue();
                fixture.delete(topic);
            }
        } finally {
            pool.shutdown();
        }
    }
}
