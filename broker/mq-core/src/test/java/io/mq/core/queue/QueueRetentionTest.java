package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.ExtendedRecords;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.Records;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.context.QueuedRecord;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which messages queues keep when retention runs, the disk is full or their dead letters are deleted. */
@Tag("slow")
class QueueRetentionTest extends QueueFixture {
    private static final String DEAD_LETTERS = TOPIC + ".dlq";
    private static final Duration BEYOND_RETENTION = Duration.ofDays(8);

    private void keepUnsettled() {
        fixture.broker()
                .topics()
                .alter(TOPIC, 0, TopicConfig.DEFAULTS.with(TopicSetting.KEEP_UNSETTLED, true))
                .join();
    }

    private CompletableFuture<GroupSettings> createQueue(String group, String filter, String... topics) {
        GroupSettings.Change change =
                new GroupChange().kind(GroupRecord.Kind.QUEUE).filter(filter).build();
        return fixture.broker().groups().configurer().alter(group, change, List.of(topics));
    }

    /** Advances the clock and waits until a complete retention pass has run at the new time. */
    private void passRetention() {
        fixture.create("witness", 1);
        for (int pass = 0; pass < 2; pass++) {
            long end = fixture.publish("witness", "old").offset() + 1;
            fixture.passTime(BEYOND_RETENTION);
            await().until(() -> logStart("witness") == end);
        }
    }

    /** Makes retention delete all of the topic's messages, but none of its dead letters. */
    private void leaveOnlyDeadLetters() {
        fixture.broker()
                .topics()
                .alter(
                        DEAD_LETTERS,
                        0,
                        new TopicConfig(
                                Optional.of(TopicConfig.FOREVER),
                                OptionalLong.empty(),
                                OptionalInt.empty(),
                                Optional.empty()))
                .join();
        fixture.passTime(BEYOND_RETENTION);
        await().until(() -> fixture.broker().topics().describe(TOPIC).messages() == 0);
    }

    private static void assertRefused(CompletableFuture<?> call, Reason reason) {
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void keepUnsettledKeepsDeadLettersUntilTheyAreHandled() throws IOException {
        keepUnsettled();
        publish(record("invoice"));
        settle(receive(1), Action.REJECT);

        passRetention();
        fixture.restart();

        assertThat(logStart(TOPIC)).isOne();
        assertThat(statistics().count(DeliveryState.DEAD)).isOne();
        redrive(RedriveRequest.Action.START);
        List<LeasedMessage> redriven = receive(1);
        assertThat(texts(redriven)).containsExactly("invoice");
        settle(redriven, Action.ACK);
        await().until(() -> logStart(DEAD_LETTERS) == 1);
        assertThat(statistics().deadDeleted()).isZero();
    }

    @Test
    void stoppedRedriveKeepsItsDeadLettersUntilItIsCancelled() {
        publish(3, i -> record("invoice"));
        settle(receive(3), Action.REJECT);
        queues().operations()
                .redrive(TOPIC, GROUP, new RedriveRequest(RedriveRequest.Action.START, List.of(), 1))
                .join();
        redrive(RedriveRequest.Action.STOP);

        passRetention();

        assertThat(redrive(RedriveRequest.Action.SHOW).remaining()).isEqualTo(2);
        redrive(RedriveRequest.Action.CANCEL);
        awaitCount(DeliveryState.DEAD, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupCountsTheDeadLettersThatRetentionDeletes(boolean isOwnRetention) throws IOException {
        publish(record("invoice"));
        settle(receive(1), Action.REJECT);
        if (isOwnRetention) {
            keepUnsettled();
            TopicConfig day = TopicConfig.DEFAULTS.with(TopicSetting.RETENTION, Duration.ofDays(1));
            fixture.broker().topics().alter(DEAD_LETTERS, 0, day).join();
        }

        fixture.passTime(BEYOND_RETENTION);

        awaitCount(DeliveryState.DEAD, 0);
        fixture.restart();
        assertThat(statistics().deadDeleted()).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"PARK", "NACK"})
    void retentionFreesFullDiskAndKeepsParkedAndDelayedMessages(Action action) throws IOException {
        publish(record("set aside"), record("unread"));
        settle(receive(1), action);
        fixture.set("mq.storage.free-bytes-min", "1024GiB").restart();

        fixture.passTime(BEYOND_RETENTION);

        await().until(() -> logStart(TOPIC) == 2);
        fixture.restart();
        queues().operations()
                .free(TOPIC, GROUP, List.of(new MessagePlace(0, 0)))
                .join();
        assertThat(texts(receive(5))).containsExactly("set aside");
    }

    @Test
    void redrivenAndFreedMessagesSurviveRetention() {
        publish(record("freed"), record("redriven"), record("unread"));
        settle(receive(2), Action.PARK);
        queues().operations()
                .free(TOPIC, GROUP, List.of(new MessagePlace(0, 0)))
                .join();
        redrive(RedriveRequest.Action.START);

        fixture.passTime(BEYOND_RETENTION);

        await().until(() -> logStart(TOPIC) == 3);
        assertThat(texts(receive(5))).containsExactly("freed", "redriven");
    }

    @Test
    void keptCopyHasAllFieldsOfTheRecord() {
        publish(ExtendedRecords.tombstone("k"));
        settle(receive(1), Action.PARK);

        fixture.passTime(BEYOND_RETENTION);
        await().until(() -> logStart(TOPIC) == 1);
        redrive(RedriveRequest.Action.START);

        assertThat(receive(1).get(0).message().record()).isEqualTo(ExtendedRecords.tombstone("k"));
    }

    @Test
    void fullDiskStopsNeitherDueMessagesNorDeadLetters() throws IOException {
        publish(new Due.After(Duration.ofMinutes(1)), List.of(record("later")));
        assertThat(fixture.broker().topics().describe(TOPIC).bytes()).isPositive();
        fixture.set("mq.storage.free-bytes-min", "1024GiB").restart();

        fixture.passTime(Duration.ofMinutes(1));
        await().until(() -> fixture.broker().topics().describe(TOPIC).messages() == 1);
        settle(receive(1), Action.REJECT);

        await().untilAsserted(
                        () -> assertThat(fixture.fetch(DEAD_LETTERS, 0, 0)).containsExactly("later"));
    }

    @Test
    void keepUnsettledRetainsMessagesUntilFirstQueueGroupReadsThem() {
        keepUnsettled();
        createQueue(GROUP, "").join();
        publish(record("early"));

        passRetention();

        assertThat(texts(receive(5))).containsExactly("early");
    }

    @Test
    void groupCreatedWithTopicBlocksRetentionBeforeFirstWorkerConnects() {
        keepUnsettled();
        createQueue("late", "", TOPIC).join();
        publish(record("for both"));
        settle(receive(1), Action.ACK);

        passRetention();

        assertThat(texts(receive(TOPIC, "late", 5))).containsExactly("for both");
    }

    @Test
    void groupIsNotCreatedIfTopicIsUnknown() {
        assertRefused(createQueue(GROUP, "", TOPIC, "none"), Reason.TOPIC_NOT_FOUND);

        assertThat(fixture.broker().groups().names()).isEmpty();
    }

    @Test
    void redrivenMessagesSurviveTheDeletionOfTheirDeadLettersEvenOnAFullDisk() throws IOException {
        publish(record("parked"), record("ready"));
        settle(receive(2), Action.REJECT);
        leaveOnlyDeadLetters();
        redrive(RedriveRequest.Action.START);
        settle(receive(1), Action.PARK);
        fixture.set("mq.storage.free-bytes-min", "1024GiB").restart();

        fixture.broker().topics().delete(DEAD_LETTERS).join();

        fixture.restart();
        queues().operations()
                .free(TOPIC, GROUP, List.of(new MessagePlace(0, 0)))
                .join();
        assertThat(texts(receive(5))).containsExactly("parked", "ready");
    }

    @Test
    void deadLettersAreNotDeletedWhileRedriveNeedsThem() {
        publish(3, i -> record("m" + i));
        settle(receive(3), Action.REJECT);
        queues().operations()
                .redrive(TOPIC, GROUP, new RedriveRequest(RedriveRequest.Action.START, List.of(), 1))
                .join();

        assertRefused(fixture.broker().topics().delete(DEAD_LETTERS), Reason.REDRIVE_UNFINISHED);
        passRetention();

        // Advance the clock one second at a time, because the redrive's rate limiter credits a longer jump as only
        // about one second.
        await().until(() -> {
            fixture.passTime(Duration.ofSeconds(1));
            return redrive(RedriveRequest.Action.SHOW).remaining() == 0;
        });
        assertThat(texts(receive(5))).containsExactly("m0", "m1", "m2");
    }

    @Test
    void parkedMessageWhoseRecordIsGoneDoesNotStopRetention() throws IOException {
        publish(record("lost"));
        settle(receive(1), Action.REJECT);
        leaveOnlyDeadLetters();
        redrive(RedriveRequest.Action.START);
        settle(receive(1), Action.PARK);
        fixture.deleteWithoutPreparation(DEAD_LETTERS);
        fixture.restart();

        publish(record("unread"));
        fixture.passTime(BEYOND_RETENTION);

        await().until(() -> logStart(TOPIC) == 2);
        assertThat(statistics().count(DeliveryState.PARKED)).isZero();
    }

    @Test
    void keptMessagesOfAllGroupsAreReadOnceInOrderAndWithoutEdits() {
        publish(1200, i -> record("m" + i));
        settle(receive(1000), Action.PARK);
        settle(receive(100), Action.NACK);
        settle(TOPIC, "other", receive(TOPIC, "other", 2), Action.PARK);
        queues().operations()
                .edit(TOPIC, GROUP, new MessagePlace(0, 5), Optional.of(Records.bytes("edit")), List.of(), Set.of())
                .join();
        fixture.passTime(BEYOND_RETENTION);
        await().until(() -> logStart(TOPIC) == 1200);

        List<QueuedRecord> kept = new ArrayList<>();
        List<QueuedRecord> page;
        do {
            page = queues().operations().kept(TOPIC, 0, kept.size()).join().messages();
            kept.addAll(page);
        } while (!page.isEmpty());

        assertThat(kept)
                .hasSize(1100)
                .allMatch(message -> text(message.record()).equals("m" + message.offset()));
        assertThat(kept).extracting(QueuedRecord::offset).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void rejectedDeadLetterIsRedrivenWithUnchangedHeaders() {
        publish(record("k", "pay", new Header("mq.dead.custom", "mine")));
        settle(receive(1), Action.REJECT);
        createQueue("repair", "mq.dead.group = 'workers'", DEAD_LETTERS).join();
        List<LeasedMessage> first = receive(DEAD_LETTERS, "repair", 1);
        Record deadLetter = first.get(0).message().record();

        settle(DEAD_LETTERS, "repair", first, Action.REJECT);
        queues().operations()
                .redrive(DEAD_LETTERS, "repair", RedriveRequest.of(RedriveRequest.Action.START))
                .join();
        redrive(RedriveRequest.Action.START);

        assertThat(receive(DEAD_LETTERS, "repair", 1))
                .extracting(leased -> leased.message().record())
                .containsExactly(deadLetter);
        assertThat(receive(1).get(0).message().record().headers())
                .containsExactly(new Header("mq.dead.custom", "mine"));
    }
}
