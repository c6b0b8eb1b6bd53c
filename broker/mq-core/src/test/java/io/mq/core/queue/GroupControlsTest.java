package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.group.GroupConfigurer;
import io.mq.core.delivery.RecordingSubscriber;
import io.mq.core.error.BrokerException;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.GroupChange;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupControlsTest extends QueueFixture {
    private final BlockingQueue<LeasedBatch> delivered = new LinkedBlockingQueue<>();

    private GroupConfigurer configurer() {
        return fixture.broker().groups().configurer();
    }

    private void limit(double rate, int concurrency) {
        configurer()
                .alter(GROUP, new GroupChange().limits(rate, concurrency).build())
                .join();
    }

    private void join(String topic) {
        join(topic, delivered);
    }

    private void join(String topic, Queue<LeasedBatch> inbox) {
        Worker worker = new Worker() {
            @Override
            public int availableCredit() {
                return 100;
            }

            @Override
            public void take(LeasedBatch batch) {
                inbox.add(batch);
            }

            @Override
            public void end(BrokerException reason) {}
        };
        queues().join(new WorkRequest(topic, GROUP, topic, "test", Optional.empty()), OptionalInt.of(100), worker)
                .join();
    }

    @Test
    void pausedGroupSettlesItsLeasesAndGetsNoMoreUntilItIsResumed() throws Exception {
        publish(record("a"), record("b"));
        List<LeasedMessage> held = receive(1);
        configurer().pause(GROUP, Optional.empty()).join();
        limit(0, 5);
        fixture.restart();
        join(TOPIC);

        assertThat(settle(held, Action.ACK).get(0).failure()).isEmpty();
        assertThat(receive(1)).isEmpty();
        assertThat(explain(1).text()).contains("paused until it is resumed");
        assertThat(stallsAfterRounds(round -> {})).isEmpty();

        configurer().resume(GROUP).join();
        assertThat(texts(delivered.take().open().join())).containsExactly("b");
        assertThat(explain(1).attempts()).isZero();
    }

    @Test
    void timedPauseEndsByItself() {
        receive(1);
        configurer().pause(GROUP, Optional.of(Duration.ofMinutes(10))).join();
        publish(record("a"));

        fixture.passTime(Duration.ofMinutes(9));
        assertThat(receive(1)).isEmpty();
        fixture.passTime(Duration.ofMinutes(1));
        assertThat(receive(1)).hasSize(1);
        assertThat(fixture.broker().groups().describe(GROUP).pause()).isEmpty();
    }

    @Test
    void logGroupCanBePaused() {
        RecordingSubscriber paused = RecordingSubscriber.unlimited();
        RecordingSubscriber other = RecordingSubscriber.unlimited();
        fixture.join(GROUP, "c", TOPIC, paused);
        configurer().pause(GROUP, Optional.empty()).join();
        publish(record("a"));
        fixture.join("other", "c", TOPIC, other);

        await().until(() -> other.payloads().size() == 1);
        assertThat(paused.payloads()).isEmpty();
        configurer().resume(GROUP).join();
        await().until(() -> paused.payloads().size() == 1);
    }

    @Test
    void invalidRequestsChangeNothing() {
        assertThatThrownBy(() -> configurer().pause("typo", Optional.empty()).join())
                .hasMessageContaining("'typo' has no");
        assertThatThrownBy(() -> limit(Double.NaN, 0)).hasMessageContaining("rate_limit must be");
        assertThatThrownBy(() -> limit(0, -1)).hasMessageContaining("concurrency_limit must be");
        assertThat(fixture.broker().groups().names()).isEmpty();
    }

    @Test
    void concurrencyLimitCoversAllTopicsAndSurvivesARestart() throws IOException {
        fixture.create("more", 3);
        IntStream.range(0, 9).forEach(i -> fixture.publish("more", "m"));
        publish(record("a"), record("b"));
        limit(0, 3);

        List<LeasedMessage> held = receive(10);
        assertThat(receive("more", GROUP, 10)).hasSize(1);
        fixture.restart();
        assertThat(receive("more", GROUP, 10)).isEmpty();
        settle(held, Action.NACK);
        assertThat(receive("more", GROUP, 10)).hasSize(2);
    }

    @Test
    void frozenWorkerDoesNotCollectAllPermits() {
        limit(0, 3);
        join(TOPIC, new LinkedBlockingQueue<>());
        join(TOPIC);
        assertThat(receive(1)).isEmpty();
        publish(100, i -> record("m"));

        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            Optional.ofNullable(delivered.poll())
                    .ifPresent(batch -> settle(batch.open().join(), Action.ACK));
            return statistics().count(DeliveryState.DONE) >= 20;
        });
    }

    @Test
    void busyTopicDoesNotKeepTheOnlyPermit() throws InterruptedException {
        fixture.create("more", 1);
        fixture.publish("more", "other");
        publish(1000, i -> record("busy"));
        limit(0, 1);
        join(TOPIC);
        List<LeasedMessage> held = delivered.take().open().join();
        join("more");

        while (texts(held).equals(List.of("busy"))) {
            settle(held, Action.ACK);
            held = delivered.take().open().join();
        }

        assertThat(statistics().count(DeliveryState.READY)).isPositive();
    }

    @Test
    void rateLimitAllowsNoBurstAfterIdlingOrARestart() throws IOException {
        publish(100, i -> record("m"));
        fixture.freezeNanoTime();
        limit(100, 0);
        fixture.passNanoTime(Duration.ofHours(1));

        assertThat(receive(100)).hasSize(11);
        fixture.restart();
        assertThat(receive(100)).isEmpty();
        assertThat(explain(50).text()).contains("rate limit");
        fixture.passNanoTime(Duration.ofMillis(55));
        assertThat(receive(100)).hasSize(5);
        limit(0, 0);
        assertThat(receive(100)).hasSize(84);
    }

    @Test
    void newGroupStartsAtOnceAndIsNotStalledWhileItWaitsForItsRate() {
        publish(record("a"), record("b"));
        fixture.passNanoTime(Duration.ofSeconds(1));
        limit(0.001, 0);
        assertThat(settle(receive(2), Action.ACK)).hasSize(1);
        join(TOPIC);
        assertThat(receive(1)).isEmpty();

        assertThat(stallsAfterRounds(round -> {})).isEmpty();
    }
}
