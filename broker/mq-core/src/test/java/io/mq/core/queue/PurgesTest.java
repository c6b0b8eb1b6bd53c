package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static io.mq.core.queue.Trims.DRY_RUN;
import static io.mq.core.queue.Trims.NOW;
import static io.mq.core.queue.Trims.trim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.backlog.Loss;
import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.maintenance.PurgeOptions;
import io.mq.core.queue.maintenance.Purged;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests what purges and trims remove and keep in a running broker. */
class PurgesTest extends QueueFixture {

    private static final String DEAD_LETTERS = TOPIC + ".dlq";

    private Purged purge(String topic, PurgeOptions options) {
        return trim(fixture.broker(), topic, StartPosition.LATEST, options);
    }

    private Purged purgeGroup(String group, PurgeOptions options) {
        return queues().purges()
                .purgeGroup(group, Optional.empty(), topic -> true, options)
                .join();
    }

    private static PurgeOptions following(String plan) {
        return new PurgeOptions(false, Optional.of(plan));
    }

    /** Leaves m0 to m5 leased, done, delayed, parked, dead and ready. Returns the leased one. */
    private List<LeasedMessage> oneInEachState() {
        publish(6, i -> record("m" + i));
        List<LeasedMessage> leased = receive(1);
        Stream.of(Action.ACK, Action.NACK, Action.PARK, Action.REJECT).forEach(action -> settle(receive(1), action));
        return leased;
    }

    private void fillDisk() throws IOException {
        fixture.set("mq.storage.free-bytes-min", "1024GiB").restart();
    }

    private static void assertRefused(Reason reason, Runnable call) {
        assertThatThrownBy(call::run)
                .cause()
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void dryRunNamesTheLossOfEachGroupAndChangesNothing() {
        oneInEachState();
        fixture.broker().groups().commit("behind", TOPIC, 0, 1, "").join();
        fixture.broker().groups().commit("done", TOPIC, 0, 6, "").join();

        Purged preview = purge(TOPIC, DRY_RUN);

        assertThat(preview.messages()).isEqualTo(6);
        assertThat(preview.bytes())
                .isEqualTo(fixture.broker().topics().describe(TOPIC).bytes());
        assertThat(preview.groups())
                .containsExactly(
                        new Purged.Group("behind", new Loss(5, 0, 0, 0, 0)),
                        new Purged.Group(GROUP, new Loss(4, 1, 1, 1, 0)));
        assertThat(purgeGroup(GROUP, DRY_RUN).messages()).isEqualTo(4);
        assertThat(purge(TOPIC, NOW)).isEqualTo(preview);
    }

    @Test
    void purgeFreesAFullDiskAndLeavesOnlyDeadLetters() throws IOException {
        List<LeasedMessage> leased = oneInEachState();
        fixture.set("mq.checkpoint.interval", "1h");
        fillDisk();

        purge(TOPIC, NOW);

        await().until(() -> fixture.broker().topics().describe(TOPIC).bytes() == 0);
        fixture.restart();
        assertThat(statistics().count(DeliveryState.REMOVED)).isEqualTo(4);
        assertThat(settle(leased, Action.ACK).get(0).failure().map(BrokerException::reason))
                .contains(Reason.LEASE_LOST);
        redrive(RedriveRequest.Action.START);
        assertThat(texts(receive(9))).containsExactly("m4");
    }

    @Test
    void originalOfAnEditedDeadLetterDoesNotStopAPurge() {
        MessagePlace place = new MessagePlace(0, 0);
        publish(record("original"));
        settle(receive(1), Action.PARK);
        queues().operations()
                .edit(TOPIC, GROUP, place, Optional.of(record("edited").payload()), List.of(), Set.of())
                .join();
        queues().operations().free(TOPIC, GROUP, List.of(place)).join();
        settle(receive(1), Action.REJECT);

        purge(TOPIC, NOW);

        assertThat(logStart(TOPIC)).isOne();
        redrive(RedriveRequest.Action.START);
        assertThat(texts(receive(1))).containsExactly("edited");
    }

    @Test
    void trimInsideABatchHidesItsEarlierRecordsFromAllReaders() {
        publish(5, i -> record("m" + i));

        trim(fixture.broker(), TOPIC, 3);

        assertRefused(Reason.OFFSET_OUT_OF_RANGE, () -> fixture.fetch(TOPIC, 0, 2));
        assertThat(fixture.fetch(TOPIC, 0, 3)).containsExactly("m3", "m4");
        assertThat(fixture.broker()
                        .reader()
                        .fetchBatches(TOPIC, 0, 3, 1 << 20, Duration.ZERO)
                        .join()
                        .messages())
                .isEqualTo(2);
        assertThat(texts(receive(9))).containsExactly("m3", "m4");
    }

    @Test
    void trimByTimeSparesNewerMessagesThatWereKeptBeyondRetention() {
        publish(record("old"));
        fixture.passTime(Duration.ofHours(1));
        publish(record("new"));
        List<LeasedMessage> both = receive(2);
        settle(both, Action.PARK);
        fixture.passTime(Duration.ofDays(8));
        await().until(() -> logStart(TOPIC) == 2);

        trim(
                fixture.broker(),
                TOPIC,
                new StartPosition.AtTime(both.get(1).message().appendTime()),
                NOW);

        redrive(RedriveRequest.Action.START);
        assertThat(texts(receive(9))).containsExactly("new");
    }

    @Test
    void planKeepsLaterMessagesAndPartitions() {
        publish(record("seen"));
        PurgeOptions planned = following(purge(TOPIC, DRY_RUN).plan());
        publish(record("later"));
        fixture.broker().topics().alter(TOPIC, 2, TopicConfig.DEFAULTS).join();
        fixture.publish(TOPIC, 1, "later");

        assertThat(purge(TOPIC, planned).messages()).isOne();
        assertThat(purge(TOPIC, planned).messages()).isZero();
        assertThat(fixture.broker().topics().describe(TOPIC).messages()).isEqualTo(2);
    }

    @Test
    void groupPurgeLeavesLaterMessagesDeadLettersAndOtherGroupsAsTheyAre() throws IOException {
        oneInEachState();
        PurgeOptions planned = following(purgeGroup(GROUP, DRY_RUN).plan());
        publish(record("done"), record("leased"), record("ready"));
        List<LeasedMessage> later = receive(3);
        settle(later.subList(1, 2), Action.ACK);

        assertThat(purgeGroup(GROUP, planned).messages()).isEqualTo(4);

        fixture.restart();
        assertThat(settle(later.subList(2, 3), Action.ACK).get(0).failure()).isEmpty();
        redrive(RedriveRequest.Action.START);
        assertThat(texts(receive(9))).containsExactly("m4", "ready");
        assertThat(receive(TOPIC, "others", 9)).hasSize(9);
    }

    @Test
    void purgeOfDeadLettersKeepsRedrivenMessagesEvenOnAFullDisk() throws IOException {
        publish(record("redriven"), record("dead"));
        List<LeasedMessage> both = receive(2);
        settle(both.subList(0, 1), Action.REJECT);
        redrive(RedriveRequest.Action.START);
        settle(both.subList(1, 2), Action.REJECT);
        fillDisk();

        assertThat(purge(DEAD_LETTERS, NOW).groups()).containsExactly(new Purged.Group(GROUP, new Loss(0, 0, 0, 0, 1)));

        fixture.restart();
        assertThat(logStart(DEAD_LETTERS)).isEqualTo(2);
        assertThat(statistics().count(DeliveryState.DEAD)).isZero();
        assertThat(texts(receive(9))).containsExactly("redriven");
    }

    @Test
    void deadLettersAreNotPurgedDuringARedrive() {
        publish(3, i -> record("m" + i));
        settle(receive(3), Action.REJECT);
        queues().operations()
                .redrive(TOPIC, GROUP, new RedriveRequest(RedriveRequest.Action.START, List.of(), 1))
                .join();

        assertRefused(Reason.REDRIVE_UNFINISHED, () -> purge(DEAD_LETTERS, NOW));
        assertThat(logStart(DEAD_LETTERS)).isZero();
    }

    @Test
    void scheduledMessagesAreReportedAndKept() {
        publish(record("now"));
        publish(new Due.After(Duration.ofMinutes(1)), List.of(record("later")));

        assertThat(purge(TOPIC, NOW).scheduled()).isOne();

        fixture.passTime(Duration.ofHours(1));
        await().untilAsserted(() -> assertThat(fixture.fetch(TOPIC, 0, 1)).containsExactly("later"));
    }

    @Test
    void invalidRequestsChangeNothing() {
        String ofDeletedTopic = purge(TOPIC, DRY_RUN).plan();
        fixture.broker().topics().delete(TOPIC).join();
        fixture.create(TOPIC, 1);
        fixture.create("wide", 2);
        publish(record("kept"));
        fixture.broker().groups().commit("log", TOPIC, 0, 0, "").join();

        for (String plan : List.of(ofDeletedTopic, "", "?", "AQ", "________", "AAAA")) {
            assertRefused(Reason.INVALID_FIELD, () -> purge(TOPIC, following(plan)));
        }
        assertRefused(Reason.OFFSET_OUT_OF_RANGE, () -> trim(fixture.broker(), TOPIC, 2));
        assertRefused(Reason.OFFSET_OUT_OF_RANGE, () -> trim(fixture.broker(), TOPIC, -1));
        assertRefused(Reason.INVALID_FIELD, () -> trim(fixture.broker(), "wide", 0));
        assertRefused(Reason.WRONG_ACK_MODE, () -> purgeGroup("log", NOW));
        assertRefused(Reason.GROUP_NOT_FOUND, () -> purgeGroup("none", NOW));
        assertThat(logStart(TOPIC)).isZero();
    }
}
