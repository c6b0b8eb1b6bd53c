package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static io.mq.core.message.group.RetryPolicy.AfterLastAttempt.DEAD_LETTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Membership;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QueuesTest extends QueueFixture {
    @Test
    void workersProgressWhilePublishesFillTheJournalsMemory() {
        publish(1000, i -> record("key" + i, "m"));
        MemoryAccount journal = fixture.broker().memory().account(Share.JOURNAL);
        long publishBytes = journal.limit() / 16 * 15;
        journal.charge(publishBytes);

        List<Settlement> nacks = receive(1000).stream()
                .map(leased -> new Settlement(leased.token(), Action.NACK, Optional.empty(), "a reason makes it large"))
                .toList();

        assertThat(queues().settle(TOPIC, GROUP, nacks).join())
                .hasSize(1000)
                .allMatch(result -> result.failure().isEmpty());
        journal.release(publishBytes);
    }

    @Test
    void ackRangesCountTowardsTheLimitOfACall() {
        publish(record("m"));
        List<LeasedMessage> leased = receive(1);
        Settlement range = new Settlement(leased.get(0).token(), Action.ACK, Optional.empty(), "", 500);

        assertThatThrownBy(() -> queues().settle(TOPIC, GROUP, List.of(range, range)))
                .hasMessageContaining("found 1002");

        assertThat(settle(leased, Action.ACK).get(0).state()).contains(DeliveryState.DONE);
    }

    @Test
    void leaseTokenSurvivesRestartAndStaleTokenIsRejected() throws IOException {
        publish(record("a"), record("b"));
        List<LeasedMessage> first = receive(2);
        fixture.restart();

        assertThat(settle(first.subList(0, 1), Action.ACK).get(0).state()).contains(DeliveryState.DONE);
        assertThat(receive(2)).isEmpty();
        assertThat(explain(1).consumerId()).contains("w");
        fixture.passTime(Duration.ofSeconds(30));
        assertThat(receive(2)).extracting(LeasedMessage::attempt).containsExactly(2);
        assertThat(settle(first, Action.ACK))
                .extracting(result -> result.failure().orElseThrow().reason())
                .containsOnly(Reason.LEASE_LOST);
    }

    @Test
    void backoffDoublesUpToFiveMinutesWithTwentyPercentJitter() {
        configure("", 20, DEAD_LETTER);
        publish(record("a"));
        Instant now = null;
        for (int attempt = 0; attempt < 12; attempt++) {
            List<LeasedMessage> leased = receive(1);
            now = now == null ? leased.get(0).message().appendTime() : now;
            settle(leased, Action.NACK);
            Duration delay = Duration.between(now, explain(0).until().orElseThrow());

            long seconds = Math.min(1L << attempt, 300);
            assertThat(delay.toMillis()).isBetween(800 * seconds, 1200 * seconds);
            assertThat(receive(1)).isEmpty();
            fixture.passTime(delay);
            now = now.plus(delay);
        }
    }

    @Test
    void receiveCollectsFromAllPartitionsIncludingAddedOnes() {
        receive(1);
        fixture.broker().topics().alter(TOPIC, 6, TopicConfig.DEFAULTS).join();
        IntStream.range(0, 12).forEach(i -> fixture.publish(TOPIC, "m" + i));

        assertThat(receive(100)).hasSize(12);
    }

    @Test
    void idleGroupGetsStartOffsetsInAddedPartitions() {
        receive(1);
        fixture.broker().topics().alter(TOPIC, 6, TopicConfig.DEFAULTS).join();

        await().untilAsserted(() -> assertThat(fixture.broker().groups().offsets(GROUP, TOPIC))
                .hasSize(6)
                .allMatch(partition -> partition.committed().isPresent()));
    }

    @Test
    void topicDeletionEndsStreamEvenIfDispatcherIsBusy() {
        for (int round = 0; round < 50; round++) {
            CompletableFuture<BrokerException> end = new CompletableFuture<>();
            Membership stream = queues().join(
                            new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty()),
                            OptionalInt.empty(),
                            idleWorker(end))
                    .join();

            var deletion = fixture.broker().topics().delete(TOPIC);
            while (!deletion.isDone()) {
                stream.resume();
            }

            assertThat(end.join().reason()).isEqualTo(Reason.TOPIC_DELETED);
            fixture.create(TOPIC, 1);
        }
    }

    private static Worker idleWorker(CompletableFuture<BrokerException> end) {
        return new Worker() {
            @Override
            public int availableCredit() {
                return 0;
            }

            @Override
            public void take(LeasedBatch leasedBatch) {}

            @Override
            public void end(BrokerException reason) {
                end.complete(reason);
            }
        };
    }

    @Test
    void concurrentCallersGetEachMessageOnce() {
        publish(2000, i -> record("m" + i));
        WorkRequest request = new WorkRequest(TOPIC, GROUP, "", "test", Optional.empty());

        var calls = IntStream.range(0, 100)
                .mapToObj(i ->
                        queues().receive(request, 10, Duration.ofSeconds(30)).thenCompose(LeasedBatch::open))
                .toList();

        assertThat(calls.stream().flatMap(call -> texts(call.join()).stream()))
                .hasSize(1000)
                .doesNotHaveDuplicates();
    }

    @Test
    void filterSkipsMessagesByKeyAndAttempt() {
        configure("key = 'mine' AND attempt < 2", 5, DEAD_LETTER);
        publish(3000, i -> record(i == 2999 ? "mine" : "other", "m" + i));

        List<LeasedMessage> leased = receive(10);
        assertThat(texts(leased)).containsExactly("m2999");
        assertThat(explain(7).state()).isEqualTo(DeliveryState.FILTERED);
        settle(leased, Action.NACK);
        fixture.passTime(Duration.ofSeconds(2));
        assertThat(receive(10)).isEmpty();
        awaitCount(DeliveryState.FILTERED, 3000);
    }

    @Test
    void openCircuitBreakerAllowsSingleTrialsUntilTheySucceed() {
        publish(500, i -> record("k" + i, "m"));
        settle(receive(81), Action.REJECT);

        List<LeasedMessage> trial = receive(100);
        assertThat(trial).hasSize(1);
        assertThat(receive(100)).isEmpty();
        assertThat(fixture.broker().groups().describe(GROUP).problems())
                .singleElement()
                .asString()
                .contains("circuit breaker");
        assertThat(explain(400).text()).contains("circuit breaker");
        settle(trial, Action.ACK);
        List<LeasedMessage> second = receive(100);
        assertThat(second).hasSize(1);
        settle(second, Action.ACK);
        assertThat(receive(100)).hasSize(100);
    }

    @Test
    void circuitBreakerOpensWithFewKeysDespiteEarlierAcks() throws IOException {
        publish(1000, i -> record("k" + i % 20, "m"));
        IntStream.range(0, 10).forEach(i -> settle(receive(20), Action.ACK));

        IntStream.range(0, 5).forEach(i -> settle(receive(20), Action.REJECT));
        fixture.restart();

        assertThat(statistics().pauses()).singleElement().asString().contains("circuit breaker");
        assertThat(receive(20)).hasSize(1);
    }

    @Test
    void circuitBreakerNeedsTenFailedKeys() {
        publish(20, i -> record("k" + i, "m"));

        settle(receive(9), Action.REJECT);
        assertThat(statistics().pauses()).isEmpty();
        settle(receive(1), Action.REJECT);
        assertThat(statistics().pauses()).hasSize(1);
    }

    @Test
    void burstOfBadMessagesDoesNotPauseHealthyPartition() throws IOException {
        publish(300, i -> record("k" + i, "m"));
        settle(receive(100), Action.ACK);
        fixture.restart();

        settle(receive(80), Action.REJECT);

        assertThat(receive(100)).hasSize(100);
    }

    @Test
    void oneKeyThatKeepsFailingDoesNotOpenTheCircuitBreaker() {
        publish(100, i -> record("same", "m"));
        IntStream.range(0, 100).forEach(i -> settle(receive(1), Action.REJECT));

        assertThat(statistics().count(DeliveryState.DEAD)).isEqualTo(100);
        assertThat(statistics().pauses()).isEmpty();
    }

    @Test
    @Tag("slow")
    void blockedMessagesBehindParkedKeyAreBoundedAndCounted() {
        configure("", 1, RetryPolicy.AfterLastAttempt.PARK_KEY);
        publish(15_000, i -> record(i == 5 ? "other" : "stuck", "m" + i));
        settle(receive(1), Action.NACK);

        assertThat(texts(receive(10))).containsExactly("m5");
        awaitCount(DeliveryState.BLOCKED, 14_998);
        assertThat(statistics().pauses()).isEmpty();
        assertThat(statistics().stateBytes()).isLessThan(1_000_000);
        assertThat(explain(3).behindOffset()).hasValue(0);
        assertThat(explain(14_999).behindOffset()).hasValue(0);
        queues().operations()
                .skip(TOPIC, GROUP, List.of(new MessagePlace(0, 0)))
                .join();
        assertThat(texts(receive(10))).containsExactly("m1");
    }

    @Test
    @Tag("slow")
    void stateMemoryIsBoundedAndHealthCheckReportsShortage() throws IOException {
        fixture.set("mq.queues.state-bytes-max", "256KiB").restart();
        publish(20_000, i -> record("m"));
        List<List<LeasedMessage>> held = new ArrayList<>();

        await().until(() -> held.add(receive(1000))
                && statistics().stateBytes() >= 256 << 10
                && !statistics().pauses().isEmpty());

        assertThat(statistics().stateBytes()).isLessThan(512 << 10);
        await().untilAsserted(
                        () -> assertThat(fixture.broker().status().health().problems())
                                .singleElement()
                                .asString()
                                .contains("mq.queues.state-bytes-max"));
        held.forEach(messages -> settle(messages, Action.ACK));
        await().until(() -> !receive(1).isEmpty());
    }

    @Test
    void logGroupBecomesQueueGroupOnlyExplicitlyAndKeepsItsOffset() {
        publish(3, i -> record("m" + i));
        fixture.broker().groups().commit(GROUP, TOPIC, 0, 2, "").join();
        assertThat(explain(1).state()).isEqualTo(DeliveryState.DONE);
        assertThat(explain(2).text()).contains("no member");
        assertThatThrownBy(() -> receive(1)).hasMessageContaining("is a log group");

        fixture.broker()
                .groups()
                .configurer()
                .alter(GROUP, new GroupChange().kind(GroupRecord.Kind.QUEUE).build())
                .join();

        assertThat(texts(receive(3))).containsExactly("m2");
    }

    @Test
    void deletedGroupStartsOver() throws IOException {
        publish(record("a"));
        settle(receive(1), Action.PARK);

        fixture.broker().groups().delete(GROUP).join();
        fixture.restart();

        assertThat(fixture.broker().groups().names()).isEmpty();
        assertThat(texts(receive(1))).containsExactly("a");
    }

    @Test
    void retentionDeletesReadyMessagesButKeepsParkedAndBlockedOnes() throws IOException {
        publish(record("k", "parked"), record("k", "blocked"), record("unread"));
        settle(receive(1), Action.PARK);

        // Let two retention periods pass. After the first, the parked and blocked messages are copied to the side log.
        // After the second, the copies are past retention too, and must still be kept.
        for (int weeks = 0; weeks < 2; weeks++) {
            long end = fixture.publish(TOPIC, "unread").offset() + 1;
            fixture.passTime(Duration.ofDays(8));
            await().until(() -> logStart(TOPIC) == end);
            fixture.restart();
        }

        assertThat(statistics().count(DeliveryState.REMOVED)).isEqualTo(3);
        assertThat(explain(2).state()).isEqualTo(DeliveryState.REMOVED);
        assertThat(statistics().oldestAge()).isEqualTo(Duration.ofDays(16));
        queues().operations()
                .free(TOPIC, GROUP, List.of(new MessagePlace(0, 0)))
                .join();
        List<LeasedMessage> freed = receive(5);
        assertThat(texts(freed)).containsExactly("parked");
        settle(freed, Action.ACK);
        assertThat(texts(receive(5))).containsExactly("blocked");
    }

    @Test
    void keepUnsettledProtectsUnsettledMessagesFromRetention() {
        fixture.broker()
                .topics()
                .alter(TOPIC, 0, TopicConfig.DEFAULTS.with(TopicSetting.KEEP_UNSETTLED, true))
                .join();
        publish(record("done"), record("waits"));
        settle(receive(1), Action.ACK);

        fixture.passTime(Duration.ofDays(8));

        await().until(() -> logStart(TOPIC) == 1);
        assertThat(texts(receive(5))).containsExactly("waits");
    }
}
