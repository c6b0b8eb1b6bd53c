package io.mq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.Records;
import io.mq.core.broker.group.SeekRequest;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.group.SeekEffect;
import io.mq.core.delivery.StartPosition;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueSeekTest extends QueueFixture {

    /** Checks that the dry run has predicted the effect. */
    private SeekEffect seek(StartPosition to, boolean skipsUnsettled) {
        SeekEffect predicted = seek(to, skipsUnsettled, true);
        assertThat(seek(to, skipsUnsettled, false)).isEqualTo(predicted);
        return predicted;
    }

    private SeekEffect seek(StartPosition to, boolean skipsUnsettled, boolean isDryRun) {
        return fixture.broker()
                .groups()
                .seek(new SeekRequest(GROUP, TOPIC, OptionalInt.empty(), to, isDryRun, skipsUnsettled))
                .join()
                .get(0)
                .effect();
    }

    private static StartPosition at(long offset) {
        return new StartPosition.AtOffset(offset);
    }

    private static Record keyed(String key, String text) {
        return new Record(
                Optional.of(StandardCharsets.UTF_8.encode(key)), StandardCharsets.UTF_8.encode(text), List.of());
    }

    private List<String> drain() {
        List<String> texts = new ArrayList<>();
        for (List<LeasedMessage> some = receive(1000); !some.isEmpty(); some = receive(1000)) {
            texts.addAll(texts(some));
            settle(some, Action.ACK);
        }
        return texts;
    }

    /** Parks a1, which blocks a2, and finishes b1. */
    private void parkAKey() {
        configure("", 1, RetryPolicy.AfterLastAttempt.PARK_KEY);
        publish(keyed("a", "a1"), keyed("a", "a2"), keyed("b", "b1"));
        settle(receive(1), Action.NACK);
        assertThat(drain()).containsExactly("b1");
    }

    @Test
    void replayKeepsTheParkedAndBlockedJobsBeforeItsPosition() throws IOException {
        parkAKey();

        assertThat(seek(at(2), false)).isEqualTo(new SeekEffect(1, 0, 2, 0, 0, 0));
        fixture.restart();

        assertThat(drain()).containsExactly("b1");
        queues().operations()
                .free(TOPIC, GROUP, List.of(new MessagePlace(0, 0)))
                .join();
        assertThat(drain()).containsExactly("a1", "a2");
        assertThat(statistics().count(DeliveryState.SKIPPED)).isZero();
    }

    @Test
    void replayLeavesAJobParkedAfterItsPosition() throws IOException {
        parkAKey();

        assertThat(seek(StartPosition.EARLIEST, false)).isEqualTo(new SeekEffect(1, 0, 0, 0, 1, 0));
        fixture.restart();

        assertThat(drain()).containsExactly("b1");
        assertThat(explain(0).state()).isEqualTo(DeliveryState.PARKED);
        assertThat(explain(1).state()).isEqualTo(DeliveryState.BLOCKED);
    }

    @Test
    void replayFromAheadOfTheGroupKeepsTheJobsThatItHasNotRead() {
        publish(Records.record("first"));
        drain();
        publish(5000, i -> Records.record("m" + i));

        assertThat(seek(at(4991), false)).isEqualTo(new SeekEffect(0, 0, 4990, 0, 0, 0));

        assertThat(drain()).hasSize(5000).doesNotHaveDuplicates();
    }

    @Test
    void replayEndsOnlyTheLeasesFromItsPositionOn() {
        publish(4, i -> Records.record("m" + i));
        List<LeasedMessage> before = receive(4);
        settle(before.subList(3, 4), Action.ACK);

        assertThat(seek(at(2), false)).isEqualTo(new SeekEffect(1, 0, 2, 1, 0, 0));

        assertThat(settle(before, Action.ACK))
                .extracting(result -> result.failure().isEmpty())
                .containsExactly(true, true, false, false);
        assertThat(drain()).containsExactly("m2", "m3");
    }

    @Test
    void waitingJobDoesNotOvertakeALongReplayOfItsKey() {
        publish(5000, i -> i == 4999 ? keyed("a", "old") : Records.record("m" + i));
        drain();
        publish(keyed("a", "new"));
        settle(receive(1), Action.RELEASE);

        seek(StartPosition.EARLIEST, false);

        assertThat(drain()).hasSize(5001).endsWith("old", "new");
    }

    @Test
    void deadLetterStaysWithItsEditAndDoesNotRunInAReplay() throws IOException {
        publish(3, i -> Records.record("m" + i));
        settle(receive(1), Action.ACK);
        settle(receive(1), Action.REJECT);
        drain();
        Optional<ByteBuffer> fixed = Optional.of(Records.bytes("fixed"));
        queues().operations()
                .edit(TOPIC, GROUP, new MessagePlace(0, 1), fixed, List.of(), Set.of())
                .join();

        assertThat(seek(StartPosition.EARLIEST, false)).isEqualTo(new SeekEffect(2, 0, 0, 0, 0, 1));
        fixture.restart();

        assertThat(statistics().count(DeliveryState.READY)).isEqualTo(2);
        assertThat(drain()).containsExactly("m0", "m2");
        redrive(RedriveRequest.Action.START);
        assertThat(seek(at(1), false)).isEqualTo(new SeekEffect(1, 0, 0, 0, 1, 0));
        assertThat(drain()).containsExactly("fixed", "m2");
    }

    @Test
    void seekThatIsAskedToSkipCountsTheJobs() throws IOException {
        parkAKey();

        assertThat(seek(at(2), true)).isEqualTo(new SeekEffect(1, 2, 0, 0, 0, 0));
        fixture.restart();

        assertThat(drain()).containsExactly("b1");
        assertThat(explain(1).state()).isEqualTo(DeliveryState.SKIPPED);
        assertThat(statistics().count(DeliveryState.SKIPPED)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void replayThatMustKeepAJobIsRefusedUntilTheUpgradeHasFinished(int offset) throws IOException {
        fixture.restartAtLevel(FeatureLevels.RELEASE_0_6);
        parkAKey();

        for (boolean isDryRun : List.of(true, false)) {
            assertThatThrownBy(() -> seek(at(offset), false, isDryRun)).hasMessageContaining("needs feature level 11");
        }

        assertThat(explain(0).state()).isEqualTo(DeliveryState.PARKED);
        assertThat(drain()).isEmpty();
        fixture.broker().cluster().upgrade().join();
        seek(at(offset), false);
        assertThat(drain()).containsExactly("b1");
    }

    @Test
    void seekThatKeepsNothingWorksDuringAnUpgrade() throws IOException {
        fixture.restartAtLevel(FeatureLevels.RELEASE_0_6);
        parkAKey();

        seek(StartPosition.LATEST, false, false);
        assertThat(explain(0).state()).isEqualTo(DeliveryState.SKIPPED);
        seek(StartPosition.EARLIEST, false, false);

        assertThat(drain()).containsExactlyInAnyOrder("a1", "a2", "b1");
    }

    @Test
    void consumerWithASelectorGetsTheReplayAroundTheJobsThatStayed() {
        publish(keyed("a", "a1"), keyed("a", "a2"), keyed("a", "a3"), keyed("b", "b1"), keyed("b", "b2"));
        settle(receive(1), Action.ACK);
        settle(receive(1), Action.REJECT);
        settle(receive(1), Action.PARK);
        drain();
        queues().operations()
                .redrive(
                        TOPIC,
                        GROUP,
                        new RedriveRequest(RedriveRequest.Action.START, List.of(new MessagePlace(0, 1)), 0))
                .join();

        seek(StartPosition.EARLIEST, false);

        WorkRequest request = new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty())
                .withSelection(Selection.parse("jms:region IS NULL", true, false));
        List<String> texts = new ArrayList<>();
        await().until(() -> {
            List<LeasedMessage> some = queues().receive(request, 10, Duration.ZERO)
                    .thenCompose(LeasedBatch::open)
                    .join();
            texts.addAll(texts(some));
            some.forEach(job -> settle(List.of(job), Action.ACK));
            return texts.size() >= 4;
        });
        assertThat(texts).containsExactlyInAnyOrder("a1", "a2", "b1", "b2").containsSubsequence("b1", "b2");
        assertThat(explain(2).state()).isEqualTo(DeliveryState.PARKED);
    }

    @Test
    void seekToTheLatestOffsetSkipsTheBacklogButNoDeadLetter() {
        parkAKey();
        publish(Records.record("dead"));
        settle(receive(1), Action.REJECT);
        publish(3, i -> Records.record("unread"));

        assertThat(seek(StartPosition.LATEST, false)).isEqualTo(new SeekEffect(0, 5, 0, 0, 0, 0));

        assertThat(drain()).isEmpty();
        assertThat(statistics().count(DeliveryState.SKIPPED)).isEqualTo(5);
        assertThat(statistics().count(DeliveryState.DEAD)).isEqualTo(1);
    }
}
