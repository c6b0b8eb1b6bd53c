package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static io.mq.core.message.group.RetryPolicy.AfterLastAttempt.DEAD_LETTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.queue.context.StateMemory;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class StateMemoryTest extends QueueFixture {
    private static final int SETTING = 512 << 10;
    private static final int LIMIT = SETTING + SETTING / 2;

    /** A timeout that is long enough for a dozen steps of queue maintenance, each of which writes to the journal. */
    private static final Duration MANY_STEPS = Duration.ofMinutes(1);

    @BeforeEach
    void shrink() throws IOException {
        fixture.set("mq.queues.state-bytes-max", Integer.toString(SETTING)).restart();
    }

    private List<LeasedMessage> receive(String group, int max) {
        return queues().receive(new WorkRequest(TOPIC, group, "w", "test", Optional.empty()), max, Duration.ZERO)
                .thenCompose(LeasedBatch::open)
                .join();
    }

    private void settle(String group, List<LeasedMessage> messages, Action action, Function<String, String> reason) {
        assertThat(queues().settle(
                                TOPIC,
                                group,
                                messages.stream()
                                        .map(each -> new Settlement(
                                                each.token(), action, Optional.empty(), reason.apply(each.token())))
                                        .toList())
                        .join())
                .allMatch(result -> result.state().isPresent());
    }

    /**
     * Receives until {@code count} messages have arrived. A single call may return fewer, because read-ahead
     * temporarily reserves part of the memory budget.
     */
    private List<LeasedMessage> receiveExactly(int count) {
        List<LeasedMessage> leased = new ArrayList<>();
        await().until(() -> {
            leased.addAll(receive(count - leased.size()));
            return leased.size() == count;
        });
        return leased;
    }

    private long stateBytes(List<String> groups) {
        return groups.stream()
                .mapToLong(group -> queues().statistics(group).get(0).stateBytes())
                .sum();
    }

    private static String longReason(String token) {
        return token + "x".repeat(900);
    }

    @ParameterizedTest
    @EnumSource(names = {"NACK", "REJECT", "PARK"})
    void stateStaysWithinLimitWhenAllMessagesFailWithDistinctReasons(Action action) {
        record Held(String group, List<LeasedMessage> messages) {}
        List<String> groups = List.of("a", "b", "c");
        publish(4_000, i -> record("m"));
        List<Held> held = new ArrayList<>();
        await().atMost(MANY_STEPS).pollInterval(Duration.ofMillis(20)).until(() -> {
            groups.forEach(group -> held.add(new Held(group, receive(group, 1_000))));
            return !limitProblems().isEmpty();
        });

        held.forEach(each -> {
            settle(each.group, each.messages, action, StateMemoryTest::longReason);
            assertThat(stateBytes(groups)).isLessThanOrEqualTo(LIMIT);
        });
        // Wait until background tasks hold no memory, which means that any dead letters have been written.
        await().until(() -> fixture.broker().memory().account(Share.BACKGROUND).used() == 0);
        assertThat(stateBytes(groups)).isBetween(SETTING * 9L / 10, (long) LIMIT);
    }

    @Test
    void retryReasonsLeaveMemoryForDeadMessageReasonsAndAreFreedOnAck() {
        configure("", 5, DEAD_LETTER);
        publish(1_000, i -> record("m"));
        List<LeasedMessage> leased = receiveExactly(1_000);

        settle(GROUP, leased.subList(1, 999), Action.NACK, StateMemoryTest::longReason);
        // Wait for an accurate memory estimate. A measurement taken while the nack was in flight counts its failure
        // reasons twice. So ack one more message, and wait for a measurement that reflects the ack.
        settle(leased.subList(999, 1_000), Action.ACK);
        MemoryAccount account = fixture.broker().memory().account(Share.QUEUE_STATE);
        await().until(() -> account.used() == statistics().stateBytes());
        settle(GROUP, leased.subList(0, 1), Action.REJECT, StateMemoryTest::longReason);

        assertThat(explain(0).reason()).isEqualTo(longReason(leased.get(0).token()));
        assertThat(explain(1).reason()).isEqualTo(longReason(leased.get(1).token()));
        assertThat(explain(100).reason()).isEmpty();
        fixture.passTime(Duration.ofMinutes(1));
        settle(receive(1_000), Action.ACK);
        assertThat(statistics().count(DeliveryState.DONE)).isEqualTo(999);
        assertThat(statistics().stateBytes()).isLessThan(10_000);
    }

    @Test
    void queueOverMemoryLimitIsDrainedOneLeaseAtATime() throws IOException {
        publish(2_000, i -> record("m"));
        settle(receiveExactly(1_000), Action.NACK);
        fixture.set("mq.queues.state-bytes-max", "64KiB").restart();
        fixture.passTime(Duration.ofMinutes(1));

        List<LeasedMessage> first = receive(10);
        assertThat(receive(10)).isEmpty();
        assertThat(statistics().pauses())
                .singleElement()
                .asString()
                .contains("when its 10 leased messages are settled");
        settle(first, Action.ACK);
        await().atMost(MANY_STEPS).until(() -> {
            settle(receive(1_000), Action.ACK);
            return statistics().count(DeliveryState.DONE) == 2_000;
        });
    }

    @Test
    void groupsWithoutWorkersLeaveHalfOfTheMemoryToOthers() {
        List<String> idle = IntStream.range(0, 12).mapToObj(i -> "idle" + i).toList();
        idle.forEach(group -> receive(group, 1));
        publish(2_000, i -> record("m"));
        await().until(() -> stateBytes(idle) >= SETTING / 2);

        await().until(() -> receive(1_000).size() > StateMemory.OPEN_ASSURED);
        assertThat(stateBytes(idle)).isLessThan(SETTING);
        assertThat(limitProblems()).isEmpty();
    }

    @Test
    void rejectsSchedulingWhenScheduledMessagesUseHalfOfMemoryLimit() throws IOException {
        fixture.set("mq.queues.state-bytes-max", "64KiB").restart();
        MemoryAccount account = fixture.broker().memory().account(Share.QUEUE_STATE);
        Due later = new Due.After(Duration.ofSeconds(30));
        publish(later, IntStream.range(0, 120_000).mapToObj(i -> record("")).toList());
        // Wait for the memory usage to settle. It is higher at first, because due times stay on the heap until queue
        // maintenance has written them to disk.
        await().untilAsserted(
                        () -> assertThat(account.used()).isGreaterThan(32 << 10).isLessThan(64 << 10));

        assertThatThrownBy(() -> publish(later, List.of(record("m"))))
                .hasMessageContaining("scheduled messages have filled their part");
        publish(record("now"));
    }

    @Test
    void deadLetteringWaitsForBackgroundMemory() {
        MemoryAccount background = fixture.broker().memory().account(Share.BACKGROUND);
        configure("", 1, DEAD_LETTER);
        publish(record("m"));
        receive(1);
        background.charge(background.limit());
        fixture.passTime(Duration.ofMinutes(1));
        receive(1);

        await().until(() -> background.waiting() > 0);
        assertThat(explain(0).deadLetter()).isEmpty();
        background.release(background.limit());
        await().until(() -> explain(0).deadLetter().isPresent());
    }
}
