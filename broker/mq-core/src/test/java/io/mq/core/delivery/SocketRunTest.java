package io.mq.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.Topic;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The subscriber's socket thread sends cached messages. The delivery pool does all other work. */
class SocketRunTest {

    private static final int TAIL_BYTES_MAX = 100_000;

    private final ManualExecutor pool = new ManualExecutor();
    private final ManualExecutor socket = new ManualExecutor();
    private final DeliveryFixture fixture = new DeliveryFixture(pool, TAIL_BYTES_MAX);
    private final RecordingSubscriber subscriber =
            RecordingSubscriber.unlimited().on(socket);
    private Topic topic;
    private Subscription subscription;

    @BeforeEach
    void subscribeAtTheEnd() {
        topic = fixture.create("t", 1);
        subscription = fixture.read(topic, subscriber);
        pool.runAll();
        assertThat(socket.isIdle()).isTrue();
    }

    @AfterEach
    void contractWasKept() {
        assertThat(subscriber.violations()).isEmpty();
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            fixture.publish(topic, 0, "m");
        }
    }

    private void forbidReads() {
        fixture.disk().setWatcher((file, bytesMax) -> {
            throw new IOException("read of " + file);
        });
    }

    @Test
    void cachedMessageIsSentOnSocketThreadWithoutPool() {
        forbidReads();
        publish(1);
        assertThat(pool.isIdle()).isTrue();
        socket.runAll();
        assertThat(subscriber.offsets()).containsExactly(0L);
        publish(1);
        socket.runAll();
        assertThat(subscriber.offsets()).containsExactly(0L, 1L);
        assertThat(pool.isIdle()).isTrue();
    }

    @Test
    void uncachedMessageIsReadInPool() {
        fixture.publish(topic, 0, "x".repeat(TAIL_BYTES_MAX));
        forbidReads();
        socket.runAll();
        assertThat(subscriber.offsets()).isEmpty();
        fixture.disk().setWatcher((file, bytesMax) -> {});
        pool.runAll();
        assertThat(subscriber.offsets()).containsExactly(0L);
    }

    @Test
    void filteringRunsInPoolAndYieldsPeriodically() {
        subscription.cancel();
        fixture.apply(new ConfigureGroupCommand("g", Optional.empty(), GroupSettings.DEFAULTS.withFilter("FALSE"), 0));
        Subscription filtered = fixture.join("g", "a", topic, subscriber);
        pool.runAll();
        publish(1);
        socket.runAll();
        assertThat(filtered.position(topic.partition(0))).hasValue(0);
        publish(2999);
        pool.runOne();
        assertThat(filtered.position(topic.partition(0)).orElseThrow()).isBetween(1L, 2000L);
        pool.runAll();
        assertThat(filtered.position(topic.partition(0))).hasValue(3000);
        assertThat(subscriber.offsets()).isEmpty();
    }

    @Test
    void laggingSubscriptionContinuesInPool() {
        publish(200);
        socket.runAll();
        assertThat(subscriber.offsets()).hasSizeLessThan(200);
        assertThat(pool.isIdle()).isFalse();
        pool.runAll();
        assertThat(subscriber.offsets()).hasSize(200);
    }

    @Test
    void assignmentChangesRunInPool() {
        fixture.alter(topic, 2);
        assertThat(socket.isIdle()).isTrue();
        pool.runAll();
        fixture.publish(topic, 1, "in the new partition");
        socket.runAll();
        assertThat(subscriber.payloads()).containsExactly("in the new partition");
    }

    @Test
    void cancellationTakesEffectBeforePendingSend() {
        publish(1);
        subscription.cancel();
        socket.runAll();
        pool.runAll();
        assertThat(subscriber.offsets()).isEmpty();
        assertThat(fixture.subscriptions().count()).isZero();
    }

    @Test
    void deliveryPausesUntilSubscriberIsReady() {
        RecordingSubscriber slow = new RecordingSubscriber(0).on(socket);
        Subscription its = fixture.read(topic, slow);
        pool.runAll();
        publish(2);
        socket.runAll();
        assertThat(slow.offsets()).isEmpty();
        assertThat(pool.isIdle()).isTrue();
        slow.grant(1);
        its.resume();
        socket.runAll();
        assertThat(slow.offsets()).containsExactly(0L);
        assertThat(slow.violations()).isEmpty();
    }

    @Test
    void fallsBackToPoolWhenSocketThreadRejectsTask() {
        subscriber.on(task -> {
            throw new RejectedExecutionException();
        });
        publish(1);
        pool.runAll();
        assertThat(subscriber.offsets()).containsExactly(0L);
    }
}
