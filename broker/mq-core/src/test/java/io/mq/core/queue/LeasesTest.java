package io.mq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Records;
import io.mq.core.backlog.Cause;
import io.mq.core.error.BrokerException;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class LeasesTest extends QueueFixture {

    @BeforeEach
    void publishJob() {
        // A stall of the test's machine must not count as an outage.
        fixture.freezeNanoTime();
        publish(Records.record("job"));
    }

    private <T> void set(GroupSetting<T> setting, T value) {
        fixture.broker()
                .groups()
                .configurer()
                .alter(GROUP, GroupSettings.Change.NONE.with(setting, value))
                .join();
    }

    private void pass(int seconds) {
        fixture.passTime(Duration.ofSeconds(seconds));
    }

    private boolean renews(List<LeasedMessage> job) {
        return settle(job, Action.RENEW).get(0).failure().isEmpty();
    }

    private void restartAfter(int seconds) throws IOException {
        fixture.close();
        pass(seconds);
        fixture.start();
    }

    @Test
    void renewalRevivesAnExpiredLeaseWithItsAttemptUntilTheMessageIsLeasedAgain() {
        set(GroupSetting.MAX_ATTEMPTS, 2);
        List<LeasedMessage> job = receive(1);
        for (int outage = 0; outage < 3; outage++) {
            pass(31);
            awaitCount(DeliveryState.READY, 1);
            assertThat(renews(job)).isTrue();
            assertThat(receive(1)).isEmpty();
        }
        pass(31);

        assertThat(receive(1).get(0).attempt()).isEqualTo(2);
        assertThat(renews(job)).isFalse();
    }

    @Test
    void revivalStaysWithinTheConcurrencyLimit() {
        publish(Records.record("second"));
        List<LeasedMessage> jobs = receive(2);
        set(GroupSetting.CONCURRENCY_LIMIT, 1);
        pass(31);
        awaitCount(DeliveryState.READY, 2);

        await().until(() -> renews(jobs));
        assertThat(renews(jobs.subList(1, 2))).isFalse();
        settle(jobs.subList(0, 1), Action.ACK);
        assertThat(renews(jobs.subList(1, 2))).isTrue();
    }

    @Test
    void restartsExtendALeaseFiveTimesBetweenRenewals() throws IOException {
        List<LeasedMessage> job = receive(1);
        restartAfter(600);
        pass(29);
        assertThat(receive(1)).isEmpty();
        assertThat(renews(job)).isTrue();
        for (int i = 0; i < 5; i++) {
            restartAfter(600);
            assertThat(receive(1)).isEmpty();
        }
        restartAfter(600);

        assertThat(receive(1)).hasSize(1);
    }

    @Test
    void restartExtendsALeaseAfterTheClockWasSetBack() throws IOException {
        set(GroupSetting.LEASE, Duration.ofSeconds(2));
        restartAfter(60);
        settle(receive(1), Action.RELEASE);
        restartAfter(-20);
        assertThat(receive(1)).hasSize(1);

        restartAfter(10);

        assertThat(receive(1)).isEmpty();
    }

    @Test
    void slowShutdownEndsNoLease() {
        receive(1);
        fixture.broker().drain();

        pass(60);
        queues().maintenance().step();
        await().until(queues().maintenance()::isIdle);

        assertThat(statistics().count(DeliveryState.LEASED)).isOne();
    }

    @Test
    void graceBeginsWhenClientsCanConnect() {
        receive(1);
        AtomicBoolean areOpen = new AtomicBoolean();
        queues().awaitListeners(areOpen::get);
        for (int i = 0; i < 10; i++) {
            pass(60);
            queues().maintenance().step();
            await().until(queues().maintenance()::isIdle);
        }
        areOpen.set(true);
        queues().maintenance().step();

        pass(29);
        assertThat(receive(1)).isEmpty();
        pass(2);
        assertThat(receive(1)).hasSize(1);
    }

    @Test
    void neitherRenewalsNorRestartsPassTheTimeLimit() throws IOException {
        set(GroupSetting.TIME_LIMIT, Duration.ofSeconds(40));
        set(GroupSetting.MAX_ATTEMPTS, 2);
        List<LeasedMessage> job = receive(1);
        restartAfter(25);
        assertThat(renews(job)).isTrue();
        restartAfter(15);

        awaitCount(DeliveryState.DELAYED, 1);
        assertThat(renews(job)).isFalse();
        assertThat(explain(0).text()).contains("the time limit ended the attempt of 'w'");

        pass(2);
        job = receive(1);
        pass(25);
        assertThat(renews(job)).isTrue();
        pass(15);
        settle(job, Action.NACK);
        restartAfter(0);
        assertThat(explain(0).cause()).contains(Cause.TIME_LIMIT);
        assertThat(statistics().attemptsEndedByTimeLimit()).isEqualTo(2);
    }

    private List<LeasedMessage> receiveWithTimeLimit() {
        set(GroupSetting.TIME_LIMIT, Duration.ofSeconds(2));
        set(GroupSetting.BACKOFF, Duration.ofSeconds(10));
        return receive(1);
    }

    @Test
    void retryAfterTheTimeLimitWaitsForTheBackoff() throws IOException {
        List<LeasedMessage> job = receiveWithTimeLimit();
        pass(2);
        awaitCount(DeliveryState.DELAYED, 1);
        assertThat(settle(job, Action.NACK).get(0).state()).contains(DeliveryState.DELAYED);

        restartAfter(7);
        assertThat(receive(1)).isEmpty();
        pass(5);
        assertThat(receive(1)).extracting(LeasedMessage::attempt).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 20})
    void handlerThatTheTimeLimitStoppedChoosesItsDelay(int secondsLate) {
        List<LeasedMessage> job = receiveWithTimeLimit();
        pass(2);
        if (secondsLate > 0) {
            awaitCount(DeliveryState.DELAYED, 1);
            pass(secondsLate);
        }

        var nack = new Settlement(job.get(0).token(), Action.NACK, Optional.of(Duration.ofMinutes(1)), "store is down");
        assertThat(queues().settle(TOPIC, GROUP, List.of(nack)).join().get(0).state())
                .contains(DeliveryState.DELAYED);

        assertThat(explain(0).reason()).isEqualTo("store is down");
        pass(59);
        assertThat(receive(1)).isEmpty();
        pass(1);
        assertThat(receive(1)).extracting(LeasedMessage::attempt).containsExactly(2);
        assertThat(settle(job, Action.NACK).get(0).failure()).isPresent();
    }

    @Test
    void lateAckCompletesJobThatWaitsAfterItsTimeLimit() {
        List<LeasedMessage> job = receiveWithTimeLimit();
        pass(2);
        awaitCount(DeliveryState.DELAYED, 1);

        assertThat(settle(job, Action.ACK).get(0).state()).contains(DeliveryState.DONE);
    }

    @Test
    void workerLearnsEachReasonForHoldingMessagesOnce() {
        publish(9, i -> Records.record("bad"));
        settle(receive(10), Action.REJECT);
        List<String> reasons = new CopyOnWriteArrayList<>();
        Worker worker = new Worker() {
            @Override
            public int availableCredit() {
                return 0;
            }

            @Override
            public void take(LeasedBatch batch) {}

            @Override
            public void held(String reason) {
                reasons.add(reason);
            }

            @Override
            public void end(BrokerException reason) {}
        };
        queues().join(new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty()), OptionalInt.empty(), worker)
                .join();
        await().until(() -> reasons.size() == 1);
        set(GroupSetting.BRAKE_PERCENT, 100);
        await().until(() -> reasons.size() == 2);

        assertThat(reasons.get(0)).contains("circuit breaker");
        assertThat(reasons.get(1)).isEmpty();
    }
}
