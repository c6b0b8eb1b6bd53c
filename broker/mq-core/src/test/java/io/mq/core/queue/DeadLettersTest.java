package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.backlog.RedriveProgress;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.SideLogKind;
import io.mq.core.message.topic.Expiry;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.queue.admin.ListedMessage;
import io.mq.core.queue.admin.Listing;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.settle.Settlement.Action;
import io.mq.core.state.StateView;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadLettersTest extends QueueFixture {
    private static final String DEAD_LETTERS = TOPIC + ".dlq";

    private Listing dead(String search, int size, String token) {
        return queues().operations()
                .list(TOPIC, GROUP, new Listing.Request(DeliveryState.DEAD, search, size, token))
                .join();
    }

    @Test
    void deadLetterHasFailureHeadersIgnoresTtlAndIsRedrivenUnchanged() {
        Record message = Expiry.withTtl(record("k", "pay", new Header("h", "v")), Duration.ofSeconds(5));
        publish(message);
        settle(receive(1), Action.REJECT);
        fixture.passTime(Duration.ofHours(1));

        Record deadLetter = fixture.broker()
                .reader()
                .fetch(DEAD_LETTERS, 0, 0, 9, 1 << 20, Duration.ZERO)
                .join()
                .messages()
                .get(0)
                .record();
        assertThat(deadLetter.headers())
                .extracting(header -> header.name() + "=" + header.value())
                .containsExactly(
                        "h=v",
                        "mq.ttl=5000",
                        "mq.dead.group=workers",
                        "mq.dead.topic=jobs",
                        "mq.dead.partition=0",
                        "mq.dead.offset=0",
                        "mq.dead.timestamp=2026-01-01T00:00:00Z",
                        "mq.dead.attempts=1",
                        "mq.dead.cause=rejected",
                        "mq.dead.reason=no such account",
                        "mq.dead.at=2026-01-01T00:00:00Z");
        assertThat(explain(0).reason()).isEqualTo("no such account");
        redrive(RedriveRequest.Action.START);
        assertThat(receive(5)).extracting(leased -> leased.message().record()).containsExactly(message);
        assertThat(fixture.broker().topics().describe(TOPIC).messages()).isOne();
    }

    @Test
    void searchResultsArePaginated() {
        publish(30, i -> record("grüße " + i));
        settle(receive(30), Action.REJECT);

        Listing first = dead("üße 1", 6, "");
        Listing second = dead("üße 1", 6, first.nextToken());

        assertThat(first.messages())
                .extracting(listed -> listed.message().offset())
                .containsExactly(1L, 10L, 11L, 12L, 13L, 14L);
        assertThat(second.messages()).hasSize(5);
        assertThat(second.nextToken()).isEmpty();
        assertThat(dead("such account", 0, "").messages()).hasSize(30);
    }

    @Test
    void editedMessageIsRedrivenAndKeepsItsOriginal() throws IOException {
        publish(record("wrong"));
        settle(receive(1), Action.REJECT);

        queues().operations()
                .edit(TOPIC, GROUP, new MessagePlace(0, 0), Optional.of(Records.bytes("right")), List.of(), Set.of())
                .join();
        fixture.restart();

        assertThat(dead("", 0, "").messages().get(0).original().map(QueueFixture::text))
                .contains("wrong");
        redrive(RedriveRequest.Action.START);
        assertThat(texts(receive(1))).containsExactly("right");
        assertThat(fixture.fetch(DEAD_LETTERS, 0, 0)).containsExactly("wrong");
    }

    @ParameterizedTest
    @CsvSource({"mq.expires, 1900000000", "mq.expires, tomorrow", "mq.ttl, 1h", "mq.ttl, -5"})
    void editWithAnExpiryHeaderThatWouldHaveNoEffectIsRefused(String name, String value) {
        publish(record("wrong"));
        settle(receive(1), Action.REJECT);
        List<Record.Header> headers = List.of(new Record.Header(name, value));

        assertThatThrownBy(() -> queues().operations()
                        .edit(TOPIC, GROUP, new MessagePlace(0, 0), Optional.empty(), headers, Set.of())
                        .join())
                .hasMessageContaining(name + " in milliseconds");
    }

    private void edit(String payload) {
        queues().operations()
                .edit(TOPIC, GROUP, new MessagePlace(0, 0), Optional.of(Records.bytes(payload)), List.of(), Set.of())
                .join();
    }

    private void assertListed(DeliveryState state, String payload, String original) {
        ListedMessage listed = queues().operations()
                .list(TOPIC, GROUP, new Listing.Request(state, "", 0, ""))
                .join()
                .messages()
                .get(0);
        assertThat(text(listed.message().record())).isEqualTo(payload);
        assertThat(listed.original().map(QueueFixture::text)).contains(original);
    }

    private SegmentLog kept() {
        StateView state = queues().state();
        return state.log(state.requireTopic(TOPIC).partition(0).side(SideLogKind.KEPT))
                .orElseThrow();
    }

    private void outliveRetention() {
        long end = fixture.publish(TOPIC, "unread").offset() + 1;
        fixture.passTime(Duration.ofDays(8));
        await().until(() -> logStart(TOPIC) == end);
    }

    @Test
    void editPreservesOriginalCopiedToSideLog() throws IOException {
        publish(record("wrong"));
        settle(receive(1), Action.PARK);
        outliveRetention();

        edit("right");
        // Restart to clear the cache of recently read records.
        fixture.restart();

        assertListed(DeliveryState.PARKED, "right", "wrong");
    }

    @Test
    void originalContentSurvivesRetentionAndFurtherEdits() throws IOException {
        publish(record("wrong"));
        settle(receive(1), Action.PARK);
        edit("better");
        edit("right");

        outliveRetention();
        fixture.restart();
        assertListed(DeliveryState.PARKED, "right", "wrong");

        long keptEnd = kept().end();
        fixture.passTime(Duration.ofDays(2));
        await().until(() -> kept().start() >= keptEnd);
        assertListed(DeliveryState.PARKED, "right", "wrong");
    }

    @Test
    void originalContentSurvivesDeadLetterRetentionAndSecondRejection() {
        publish(record("wrong"));
        settle(receive(1), Action.REJECT);
        edit("no better");
        redrive(RedriveRequest.Action.START);
        settle(receive(1), Action.PARK);
        outliveRetention();
        await().until(() -> logStart(DEAD_LETTERS) == 1);

        redrive(RedriveRequest.Action.START);
        settle(receive(1), Action.REJECT);

        assertListed(DeliveryState.DEAD, "no better", "wrong");
    }

    @Test
    void editedDeadMessageIsDroppedWhenRetentionDeletesItsDeadLetter() {
        publish(record("wrong"));
        settle(receive(1), Action.REJECT);
        edit("right");

        fixture.passTime(Duration.ofDays(8));

        awaitCount(DeliveryState.DEAD, 0);
        await().until(() -> logStart(DEAD_LETTERS) == 1 && kept().start() == kept().end());
    }

    @Test
    void discardIgnoresMessageRedrivenAfterSelection() {
        publish(record("healthy"));
        settle(receive(1), Action.REJECT);
        List<MessagePlace> selected = List.of(new MessagePlace(0, 0));
        redrive(RedriveRequest.Action.START);

        assertThat(queues().operations()
                        .discard(TOPIC, GROUP, selected, DeliveryState.DEAD)
                        .join())
                .isZero();
        assertThat(texts(receive(1))).containsExactly("healthy");
    }

    @Test
    void redriveIsRateLimitedAndCanBeStoppedResumedAndCancelled() throws IOException {
        publish(50, i -> record("m" + i));
        settle(receive(50), Action.REJECT);

        queues().operations()
                .redrive(TOPIC, GROUP, new RedriveRequest(RedriveRequest.Action.START, List.of(), 10))
                .join();
        redrive(RedriveRequest.Action.STOP);
        fixture.restart();
        fixture.passTime(Duration.ofSeconds(5));
        assertThat(receive(50)).hasSize(10);

        assertThat(redrive(RedriveRequest.Action.RESUME))
                .isEqualTo(new RedriveProgress(RedriveProgress.State.RUNNING, 20, 30));
        fixture.passTime(Duration.ofSeconds(1));
        awaitCount(DeliveryState.DEAD, 20);
        assertThat(redrive(RedriveRequest.Action.CANCEL))
                .isEqualTo(new RedriveProgress(RedriveProgress.State.CANCELLED, 30, 0));
        fixture.passTime(Duration.ofSeconds(5));
        assertThat(receive(50)).hasSize(20);
    }

    private RedriveProgress redriveAll(int perSecond) {
        return queues().operations()
                .redrive(TOPIC, GROUP, new RedriveRequest(RedriveRequest.Action.START, List.of(), perSecond))
                .join();
    }

    /**
     * Advances the clock in steps of 100 ms, and returns the number of redriven messages. After each step, a resume
     * request makes every partition redrive the messages that have become due.
     */
    private long redrivenAfterTenths(int tenthsOfSeconds) {
        for (int i = 0; i < tenthsOfSeconds; i++) {
            fixture.passTime(Duration.ofMillis(100));
            redrive(RedriveRequest.Action.RESUME);
        }
        return redrive(RedriveRequest.Action.SHOW).redriven();
    }

    @Test
    void redriveRateAccumulatesNoRoundingError() {
        publish(50, i -> record("m"));
        settle(receive(50), Action.REJECT);

        assertThat(redriveAll(15).redriven()).isEqualTo(15);
        assertThat(redrivenAfterTenths(20)).isEqualTo(45);
    }

    @Test
    void redriveRateIsSharedAcrossPartitions() {
        fixture.broker().topics().alter(TOPIC, 4, TopicConfig.DEFAULTS).join();
        for (int partition = 0; partition < 4; partition++) {
            RecordBatch batch = RecordBatch.of(Collections.nCopies(partition == 0 ? 9 : 3, record("m")));
            fixture.broker()
                    .batchPublisher()
                    .publish(TOPIC, OptionalInt.of(partition), batch, Optional.empty(), Due.NOW)
                    .join();
        }
        await().until(() -> {
            settle(receive(18), Action.REJECT);
            return statistics().count(DeliveryState.DEAD) == 18;
        });

        assertThat(redriveAll(2).redriven()).isBetween(1L, 3L);
        assertThat(redrivenAfterTenths(30)).isBetween(7L, 9L);
        assertThat(redrivenAfterTenths(50)).isEqualTo(18);
    }

    @Test
    void addingToRedriveDoesNotBypassRateLimit() {
        publish(50, i -> record("m"));
        settle(receive(50), Action.REJECT);
        redriveAll(10);

        assertThat(redriveAll(10).redriven()).isEqualTo(10);
    }

    @Test
    void redrivenMessageSurvivesRetentionOfSourceAndDeadLetterTopics() {
        publish(record("again"), record("forgotten"));
        settle(receive(2), Action.REJECT);
        queues().operations()
                .redrive(
                        TOPIC,
                        GROUP,
                        new RedriveRequest(RedriveRequest.Action.START, List.of(new MessagePlace(0, 0)), 0))
                .join();

        fixture.passTime(Duration.ofDays(8));
        await().until(() -> logStart(TOPIC) == 2 && logStart(DEAD_LETTERS) == 2);

        assertThat(receive(5)).extracting(leased -> leased.message().record()).containsExactly(record("again"));
        assertThat(statistics().count(DeliveryState.DEAD)).isZero();
        assertThat(explain(1).text()).contains("no longer retained");
    }

    @Test
    void deletingDeadLetterTopicDropsDeadMessagesAndNextRejectRecreatesIt() {
        publish(record("a"), record("b"));
        settle(receive(1), Action.REJECT);

        fixture.broker().topics().delete(DEAD_LETTERS).join();
        settle(receive(1), Action.REJECT);

        assertThat(statistics().count(DeliveryState.DEAD)).isOne();
        assertThat(fixture.fetch(DEAD_LETTERS, 0, 0)).containsExactly("b");
    }

    @Test
    void deadLetterTopicGetsPartitionInEachShardOfSourceTopic() {
        for (int partitions = 1; partitions < 8; partitions++) {
            Topic origin = new Topic(1, TOPIC, partitions, TopicConfig.DEFAULTS, 4096, Instant.EPOCH, 3);
            Topic deadLetters =
                    new Topic(2, DEAD_LETTERS, 1, TopicConfig.DEFAULTS, 4096, Instant.EPOCH, 3).mirroring(origin);

            assertThat(deadLetters.shardOf(0)).isEqualTo(2);
            assertThat(deadLetters.mirroring(origin)).isEqualTo(deadLetters);
            assertThat(IntStream.range(0, partitions))
                    .allMatch(i -> deadLetters.shardOf(deadLetters
                                    .counterpart(origin, i)
                                    .orElseThrow()
                                    .partition())
                            == origin.shardOf(i));
        }
    }
}
