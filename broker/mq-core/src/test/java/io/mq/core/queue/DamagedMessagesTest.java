package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.core.backlog.Loss;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.PartitionId;
import io.mq.core.queue.admin.DiscardRequest;
import io.mq.core.queue.admin.FailureFilter;
import io.mq.core.queue.admin.ListedMessage;
import io.mq.core.queue.admin.Listing;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.context.DamagedRecords;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.lease.Worker;
import io.mq.core.queue.maintenance.Purged;
import io.mq.core.queue.settle.Settlement.Action;
import io.mq.core.state.log.LogGap;
import io.mq.core.state.log.LogGaps;
import io.mq.core.state.log.Logs;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the effect of a flipped bit in queued or scheduled messages. */
@Tag("slow")
class DamagedMessagesTest extends QueueFixture {
    private static final Due IN_A_MINUTE = new Due.After(Duration.ofMinutes(1));

    /** Flips a bit in the first segment of a log while the broker is stopped. A second call restores the bit. */
    private void flip(String topic, String log, ToIntFunction<String> position) throws IOException {
        fixture.close();
        flipInPlace(topic, log, position);
        fixture.start();
    }

    private void damage(String log, String text) throws IOException {
        flip(TOPIC, log, content -> content.indexOf(text) + text.length());
    }

    private List<String> problems() {
        return fixture.broker().groups().describe(GROUP).problems();
    }

    private List<ListedMessage> list(DeliveryState state) {
        return queues().operations()
                .list(TOPIC, GROUP, new Listing.Request(state, "", 0, ""))
                .join()
                .messages();
    }

    /** Returns a future that completes if the broker ends the stream. */
    private CompletableFuture<BrokerException> join(
            WorkRequest request, int prefetch, int batchSize, Consumer<LeasedBatch> receiver) {
        CompletableFuture<BrokerException> ended = new CompletableFuture<>();
        Worker worker = new Worker() {
            @Override
            public int availableCredit() {
                return batchSize;
            }

            @Override
            public void take(LeasedBatch leasedBatch) {
                receiver.accept(leasedBatch);
            }

            @Override
            public void end(BrokerException reason) {
                ended.complete(reason);
            }
        };
        queues().join(request, OptionalInt.of(prefetch), worker).join();
        return ended;
    }

    private int skip(long offset) {
        return queues().operations()
                .skip(TOPIC, GROUP, List.of(new MessagePlace(0, offset)))
                .join();
    }

    /**
     * @param shift the position of the corrupted byte relative to the start of the payload. 1 is in the payload, -70 in
     *     the batch header's offset field, and -85 in the header's length field.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, -70, -85})
    void damagedMessageIsReportedAndSkippableWhileOthersAreDelivered(int shift) throws IOException {
        IntStream.range(0, 10).forEach(i -> publish(record("<job " + i + ">")));
        flip(TOPIC, "0", content -> content.indexOf("<job 5>") + shift);

        List<Long> received = new ArrayList<>();
        for (List<LeasedMessage> one = receive(1); !one.isEmpty(); one = receive(1)) {
            received.add(one.get(0).message().offset());
            settle(one, Action.ACK);
        }

        assertThat(received).containsExactly(0L, 1L, 2L, 3L, 4L, 6L, 7L, 8L, 9L);
        assertThat(fixture.broker()
                        .reader()
                        .fetch(TOPIC, 0, 4, 1, 1, Duration.ZERO)
                        .join()
                        .messages())
                .hasSize(1);
        fixture.restart();
        assertThat(problems()).singleElement().asString().contains("partition 0 of topic 'jobs'", "offset 5;");
        assertThat(explain(5).text()).contains("damaged");
        assertThat(list(DeliveryState.PARKED).get(0).message().record().headers())
                .containsExactly(new Header("mq.damaged", "true"));
        assertThat(skip(5)).isOne();
        assertThat(problems()).isEmpty();
    }

    @Test
    void streamContinuesPastBatchDamagedAfterReadAhead() throws IOException {
        publish(record("first"));
        publish(3, i -> record("<batch>"));
        publish(record("last"));
        settle(receive(1), Action.ACK);
        damage("0", "<batch");
        List<String> received = new CopyOnWriteArrayList<>();

        var ended = join(new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty()), 1, 1, batch -> {
            var _ = batch.open()
                    .whenComplete((messages, failure) ->
                            received.addAll(failure == null ? texts(messages) : List.of(failure.toString())));
        });

        await().untilAsserted(() -> assertThat(received).containsExactly("last"));
        assertThat(ended).isNotDone();
        awaitCount(DeliveryState.PARKED, 3);
        assertThat(problems()).singleElement().asString().contains("offset 1 to 3;");
        await().untilAsserted(
                        () -> assertThat(fixture.broker().status().health().problems())
                                .anyMatch(problem -> problem.startsWith("damaged messages cannot be delivered")));
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "true, 3", "false, 1"})
    void damagedMessageHoldsBackLaterLeasedMessagesWithItsKey(boolean isDamageKnown, int batchSize) throws IOException {
        publish(record("a", "<first>"));
        publish(record("a", "second"), record("b", "other"));
        settle(receive(3), Action.RELEASE);
        damage("0", "<first");
        if (isDamageKnown) {
            assertThat(list(DeliveryState.READY).get(0).message().record().headers())
                    .containsExactly(new Header("mq.damaged", "true"));
        }
        List<LeasedBatch> batches = new CopyOnWriteArrayList<>();
        WorkRequest request = new WorkRequest(TOPIC, GROUP, "w", "test", Optional.empty())
                .withSelection(Selection.parse("", false, true));
        var ended = join(request, 3, batchSize, batches::add);
        await().until(() -> batches.stream().mapToInt(LeasedBatch::count).sum() == (isDamageKnown ? 2 : 3));

        List<LeasedMessage> received =
                batches.stream().flatMap(batch -> batch.open().join().stream()).toList();

        assertThat(texts(received)).containsExactly("other");
        assertThat(ended).isNotDone();
        settle(received, Action.ACK);
        damage("0", "<first");
        awaitCount(DeliveryState.READY, 1);
        List<LeasedMessage> first = receive(3);
        assertThat(texts(first)).containsExactly("<first>");
        settle(first, Action.ACK);
        assertThat(texts(receive(3))).containsExactly("second");
    }

    @Test
    void restoredMessagesAreDeliveredWithoutAnOperator() throws IOException {
        publish(record("<read>"));
        settle(receive(1), Action.RELEASE);
        publish(5000, i -> record("<many>"));
        damage("0", "<read");
        damage("0", "<many");
        await().until(() -> receive(1000).isEmpty() && statistics().count(DeliveryState.PARKED) == 5001);
        assertThat(statistics().stateBytes()).isLessThan(200_000);

        damage("0", "<read");
        damage("0", "<many");

        awaitCount(DeliveryState.READY, 5001);
        assertThat(texts(receive(2))).containsExactly("<read>", "<many>");
        assertThat(problems()).isEmpty();
    }

    @Test
    void damagedDeadMessagesStopNeitherOtherDeadLettersNorAPurge() throws IOException {
        publish(1000, i -> record("<dead>"));
        publish(record("sound"));
        List<LeasedMessage> damaged = receive(1000);
        List<LeasedMessage> sound = receive(1);
        damage("0", "<dead");

        settle(damaged, Action.REJECT);
        settle(sound, Action.REJECT);

        await().untilAsserted(
                        () -> assertThat(fixture.broker().status().health().problems())
                                .anyMatch(problem -> problem.startsWith("dead letters cannot be written")));
        assertThat(fixture.fetch(TOPIC + ".dlq", 0, 0)).containsExactly("sound");
        assertThat(Trims.trim(fixture.broker(), TOPIC, StartPosition.LATEST, Trims.NOW)
                        .groups())
                .containsExactly(new Purged.Group(GROUP, new Loss(0, 0, 0, 0, 1000)));
    }

    @Test
    void lostScheduledMessageIsDroppedWhenTheDiskIsFull() throws IOException {
        publish(IN_A_MINUTE, List.of(record("<later>")));
        fixture.set("mq.storage.free-bytes-min", "1024GiB");
        damage("0.1", "<later");
        fixture.passTime(Duration.ofMinutes(1));

        await().until(() -> {
            fixture.passNanoTime(DamagedRecords.RETRY);
            return fixture.broker().topics().describe(TOPIC).scheduled() == 0;
        });
    }

    @Test
    void retentionWaitsForAMessageThatAConsumerParkedUntilItIsLost() throws IOException {
        publish(record("<parked>"));
        settle(receive(1), Action.PARK);
        publish(record("<untouched>"));
        publish(record("sound"));
        damage("0", "<parked");
        damage("0", "<untouched");
        settle(receive(5), Action.PARK);
        awaitCount(DeliveryState.PARKED, 3);

        fixture.passTime(Duration.ofDays(8));

        awaitCount(DeliveryState.PARKED, 2);
        assertThat(problems()).singleElement().asString().contains("offset 0;");
        await().until(() -> {
            fixture.passNanoTime(DamagedRecords.RETRY);
            return logStart(TOPIC) == 3;
        });
        assertThat(list(DeliveryState.PARKED))
                .extracting(listed -> text(listed.message().record()))
                .containsExactly("sound");
    }

    private static void assertDamaged(CompletableFuture<?> read, String offset, String nextOffset) {
        assertThatThrownBy(read::join)
                .cause()
                .isInstanceOfSatisfying(
                        BrokerException.class,
                        failure -> assertThat(failure.metadata())
                                .isEqualTo(Map.of("offset", offset, "next_offset", nextOffset)));
    }

    @Test
    void fetchStopsBeforeDamagedBatchAndNextFetchReportsItsOffsets() throws IOException {
        publish(record("first"));
        publish(3, i -> record("<batch>"));
        publish(record("last"));
        damage("0", "<batch");

        assertThat(fixture.fetch(TOPIC, 0, 0)).containsExactly("first");
        assertDamaged(fixture.broker().reader().fetch(TOPIC, 0, 1, 10, 1000, Duration.ZERO), "1", "4");
        assertThat(fixture.fetch(TOPIC, 0, 4)).containsExactly("last");
    }

    @Test
    void readingKeptMessageFailsIfAllCopiesAreDamaged() throws IOException {
        publish(record("<both>"), record("<one>"));
        settle(receive(2), Action.PARK);
        settle(TOPIC, "other", receive(TOPIC, "other", 1), Action.PARK);
        fixture.passTime(Duration.ofDays(8));
        await().atMost(Duration.ofMinutes(1)).until(() -> logStart(TOPIC) == 2);
        damage("0.0", "<one");

        assertThat(queues().operations().kept(TOPIC, 0, 0).join().messages())
                .extracting(kept -> text(kept.record()))
                .containsExactly("<both>");
        assertDamaged(queues().operations().kept(TOPIC, 0, 1), "1", "2");
    }

    @Test
    void damagedDeadLetterIsRedrivenFromTheOriginal() throws IOException {
        publish(record("<dead>"), record("sound"));
        settle(receive(1), Action.REJECT);
        settle(receive(1), Action.REJECT);
        flip(TOPIC + ".dlq", "0", content -> content.indexOf("<dead>"));

        assertThat(list(DeliveryState.DEAD)).hasSize(2);
        redrive(RedriveRequest.Action.START);

        List<String> received = new ArrayList<>();
        await().until(() -> received.addAll(texts(receive(5))) && received.size() == 2);
        assertThat(received).containsExactly("sound", "<dead>");
    }

    @Test
    void damagedRedrivenMessageBlocksDeadLetterTopicDeletionUntilSkipped() throws IOException {
        publish(record("<dead>"));
        settle(receive(1), Action.REJECT);
        redrive(RedriveRequest.Action.START);
        damage("0", "<dead");
        flip(TOPIC + ".dlq", "0", content -> content.indexOf("<dead>"));

        assertThatThrownBy(
                        () -> fixture.broker().topics().delete(TOPIC + ".dlq").join())
                .hasMessageContaining("damaged dead letter at offset 0");

        assertThat(skip(0)).isOne();
        fixture.broker().topics().delete(TOPIC + ".dlq").join();
    }

    @Test
    void damagedScheduledMessageIsReportedAndCancellableWhileOthersAreAppended() throws IOException {
        assertThat(receive(1)).isEmpty();
        publish(IN_A_MINUTE, List.of(record("before")));
        String id =
                publish(IN_A_MINUTE, List.of(record("<later>"))).scheduleId().orElseThrow();
        publish(IN_A_MINUTE, List.of(record("after")));
        damage("0.1", "<later");

        fixture.passTime(Duration.ofMinutes(1));

        await().untilAsserted(() -> assertThat(fixture.fetch(TOPIC, 0, 0)).containsExactly("before", "after"));
        assertThat(problems()).singleElement().asString().contains(id);
        assertThat(fixture.broker().status().health().problems()).anyMatch(problem -> problem.contains(id));
        fixture.broker().publisher().cancel(TOPIC, id).join();
        assertThat(problems()).isEmpty();
    }

    @Test
    void damagedDueTimesDelayOnlyTheAffectedMessages() throws IOException {
        List<Record> overOnePage = Collections.nCopies(1025, record("m"));
        publish(new Due.After(Duration.ofSeconds(1)), overOnePage);
        await().until(() -> queues().state()
                .delayIndexes()
                .allMatch(delayIndex -> delayIndex.full(1).isEmpty()));
        flip(TOPIC, "0.1", content -> content.length() - 1);

        fixture.passTime(Duration.ofSeconds(1));
        await().until(() -> fixture.broker().topics().describe(TOPIC).messages() == 1);

        fixture.passTime(Duration.ofMinutes(1));
        await().until(() -> fixture.broker().topics().describe(TOPIC).messages() == 1025);
    }

    @Test
    void recoveredScheduleWhoseRecordsAreDeletedBlocksNoLaterMessage() throws IOException {
        publish(new Due.After(Duration.ofSeconds(1)), Collections.nCopies(1025, record("m")));
        await().until(() -> queues().state()
                .delayIndexes()
                .allMatch(delayIndex -> delayIndex.full(1).isEmpty()));
        fixture.restartWith(image -> {
            Map<PartitionId, LogState> logs = new HashMap<>(image.rows(Logs.LOGS));
            logs.replaceAll((id, log) ->
                    new LogState(log.end(), log.end(), log.activeBase(), log.activeBytes(), log.maxTimeMillis()));
            return image.with(Logs.LOGS, logs);
        });
        publish(new Due.After(Duration.ofSeconds(2)), List.of(record("later")));

        fixture.passTime(Duration.ofSeconds(2));

        await().until(() -> fixture.broker().topics().describe(TOPIC).messages() == 1);
    }

    @Test
    void deadLetterInAReportedGapIsRedrivenFromTheOriginal() throws IOException {
        publish(record("<dead>"));
        settle(receive(1), Action.REJECT);
        redrive(RedriveRequest.Action.START);
        flip(TOPIC + ".dlq", "0", content -> content.indexOf("<dead>"));
        reportGap(TOPIC + ".dlq", 0, 1);

        await().untilAsserted(() ->
                assertThat(texts(receive(1))).as("%s", statistics()).containsExactly("<dead>"));
    }

    private void reportGap(String topic, long start, long end) throws IOException {
        LogGap gap = new LogGap(queues().state().requireTopic(topic).partition(0), start, end);
        fixture.restartWith(image -> LogGaps.withGaps(image, List.of(gap)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void reportedGapIsDroppedWithoutTheDamageNextToIt(int lostBatch) throws IOException {
        IntStream.range(0, 3).forEach(batch -> publish(10, i -> record("<batch " + batch + ">")));
        for (int batch = 0; batch < 3; batch++) {
            damage("0", "<batch " + batch);
        }
        await().until(() -> receive(1).isEmpty() && statistics().count(DeliveryState.PARKED) == 30);

        reportGap(TOPIC, 10L * lostBatch, 10L * lostBatch + 10);

        awaitCount(DeliveryState.PARKED, 20);
        assertThat(explain(10L * lostBatch).state()).isEqualTo(DeliveryState.SKIPPED);
    }

    /** At one message per key and second, this gap would take far longer than the test waits. */
    @Test
    void keyedQueuePassesAReportedGapAtOnceAndInKeyOrder() throws IOException {
        assertThat(receive(1)).isEmpty();
        publish(record("a", "a0"), record("b", "b0"));
        IntStream.range(0, 3)
                .forEach(batch -> publish(500, i -> record(i % 2 == 0 ? "a" : "b", "<lost " + batch + ">")));
        publish(record("a", "a1"), record("b", "b1"), record("a", "a2"));
        await().until(() -> statistics().count(DeliveryState.BLOCKED) == 1503);
        for (int batch = 0; batch < 3; batch++) {
            damage("0", "<lost " + batch);
        }
        reportGap(TOPIC, 2, 1502);
        List<String> received = new ArrayList<>();

        await().until(() -> {
            assertThat(problems()).noneMatch(problem -> problem.contains("Restore the file"));
            List<LeasedMessage> messages = receive(2);
            received.addAll(texts(messages));
            if (!messages.isEmpty()) {
                settle(messages, Action.ACK);
            }
            return received.size() == 5;
        });

        assertThat(received).containsSubsequence("a0", "a1", "a2").containsSubsequence("b0", "b1");
        assertThat(statistics().count(DeliveryState.SKIPPED)).isEqualTo(1500);
        assertThat(problems()).isEmpty();
    }

    /** Parks the offsets from 0 on as one range. */
    private void parkRange(int count) throws IOException {
        publish(count, i -> record("<many>"));
        damage("0", "<many");
        await().until(() -> receive(1).isEmpty() && statistics().count(DeliveryState.PARKED) == count);
    }

    private int discard(Optional<List<MessagePlace>> named, boolean isDryRun) {
        return queues().operations()
                .triage(TOPIC, GROUP)
                .discard(new DiscardRequest(DeliveryState.PARKED, FailureFilter.ANY, named, Optional.empty(), isDryRun))
                .join();
    }

    @Test
    void discardTakesARangeOnlyAsAWholeAndCountsAllItsMessages() throws IOException {
        parkRange(500);

        assertThat(discard(Optional.of(List.of(new MessagePlace(0, 7))), false)).isZero();
        assertThat(discard(Optional.empty(), true)).isEqualTo(500);
        assertThat(discard(Optional.empty(), false)).isEqualTo(500);
    }

    @Test
    void skipOfARangeCountsAllItsMessages() throws IOException {
        parkRange(500);

        List<MessagePlace> first = List.of(new MessagePlace(0, 0));
        assertThat(queues().operations()
                        .skip(TOPIC, GROUP, first, Optional.empty(), true)
                        .join())
                .isEqualTo(500);
        assertThatThrownBy(() -> queues().operations()
                        .skip(TOPIC, GROUP, first, Optional.of(1), false)
                        .join())
                .hasMessageContaining("is 1, but 500 match now; nothing was skipped");

        assertThat(skip(0)).isEqualTo(500);
        assertThat(statistics().count(DeliveryState.SKIPPED)).isEqualTo(500);
    }

    @Test
    void discardOfARangeTakesOnlyTheMessagesThatWereCounted() throws IOException {
        parkRange(500);

        assertThat(queues().operations()
                        .discardRange(TOPIC, GROUP, new MessagePlace(0, 0), 10)
                        .join())
                .isEqualTo(10);

        assertThat(statistics().count(DeliveryState.PARKED)).isEqualTo(490);
    }

    @Test
    void repairedRangeThatWaitsForMemoryIsNoHealthProblem() throws IOException {
        fixture.set("mq.queues.state-bytes-max", "1MiB");
        parkRange(15_000);
        await().until(() -> fixture.broker().status().failingTasks() > 0);

        flipInPlace(TOPIC, "0", content -> content.indexOf("<many") + 5);

        await().until(() -> {
            fixture.passNanoTime(Duration.ofSeconds(1));
            return statistics().count(DeliveryState.READY) > 0
                    && fixture.broker().status().failingTasks() == 0;
        });
        assertThat(statistics().count(DeliveryState.PARKED)).isPositive();
    }
}
