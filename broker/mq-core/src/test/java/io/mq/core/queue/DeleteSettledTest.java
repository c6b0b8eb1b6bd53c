package io.mq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Records;
import io.mq.core.file.LiveFiles;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeleteSettledTest extends QueueFixture {

    private void deleteSettled(String topic, boolean keepsUnsettled) {
        TopicConfig lifetime = TopicConfig.DEFAULTS
                .with(TopicSetting.KEEP_UNSETTLED, keepsUnsettled)
                .with(TopicSetting.DELETE_SETTLED, true);
        fixture.broker().topics().alter(topic, 0, lifetime).join();
    }

    private void publishKilobytes(int count) {
        publish(count, i -> Records.record("x".repeat(1000)));
    }

    private long segmentBytes() {
        return LiveFiles.under(fixture.root())
                .filter(file ->
                        file.toString().contains(TOPIC) && file.toString().endsWith(".log"))
                .mapToLong(File::length)
                .sum();
    }

    /** Uses a topic without groups to see that retention has checked {@code TOPIC} from now on. */
    private void assertStartSettlesAt(long offset) {
        if (!fixture.broker().knowsTopics(List.of("witness"))) {
            fixture.create("witness", 1);
            deleteSettled("witness", false);
        }
        for (int pass = 0; pass < 2; pass++) {
            long before = logStart("witness");
            fixture.publish("witness", "m");
            await().until(() -> logStart("witness") > before);
        }
        assertThat(logStart(TOPIC)).isEqualTo(offset);
    }

    @Test
    void topicWithoutGroupsFreesItsDiskUnlessItKeepsUnsettledMessages() {
        deleteSettled(TOPIC, true);
        publishKilobytes(10);
        assertStartSettlesAt(0);
        assertThat(segmentBytes()).isGreaterThan(10_000);

        deleteSettled(TOPIC, false);
        await().until(() -> segmentBytes() == 0);
    }

    @Test
    void queueThatIsNeverEmptyFreesItsDiskAndKeepsWhatIsUnsettled() throws IOException {
        deleteSettled(TOPIC, true);
        publishKilobytes(10);
        settle(receive(9), Action.ACK);
        assertStartSettlesAt(9);
        fixture.restart();

        publish(Records.record("last"));
        settle(receive(1), Action.ACK);
        await().until(() -> segmentBytes() < 1000);
        assertThat(texts(receive(5))).containsExactly("last");
    }

    @Test
    void leasedMessagesAndLogGroupsHoldTheStart() {
        publishKilobytes(5);
        fixture.broker().groups().commit("audit", TOPIC, 0, 1, "").join();
        List<LeasedMessage> leased = new ArrayList<>(receive(5));
        leased.remove(3);
        settle(leased, Action.ACK);
        deleteSettled(TOPIC, false);
        assertStartSettlesAt(1);

        fixture.broker().groups().delete("audit").join();
        assertStartSettlesAt(3);
    }

    private void filterLogGroup(String filter) {
        fixture.broker()
                .groups()
                .configurer()
                .alter("audit", new GroupChange().filter(filter).build(), List.of(TOPIC))
                .join();
    }

    private void awaitNoLag() {
        await().until(() -> fixture.broker().groups().describe("audit").lag() == 0);
    }

    @Test
    void filteredLogGroupHoldsTheStartOnlyAtItsFirstMatch() {
        filterLogGroup("key = 'rare'");
        publish(5, i -> Records.record(i == 3 ? "rare" : "usual", "m"));
        deleteSettled(TOPIC, false);
        await().until(() -> logStart(TOPIC) > 0);
        assertStartSettlesAt(3);

        fixture.broker().groups().commit("audit", TOPIC, 0, 4, "").join();
        await().until(() -> logStart(TOPIC) == 5);
    }

    @Test
    void filterThatMayMatchALaterAttemptHoldsTheStart() {
        filterLogGroup("attempt > 1");
        publishKilobytes(1);
        awaitNoLag();

        deleteSettled(TOPIC, false);
        assertStartSettlesAt(0);
    }

    @Test
    void messageThatALongerTtlRevivesHoldsTheStart() {
        setTtl(Duration.ofMinutes(1));
        publishKilobytes(1);
        fixture.passTime(Duration.ofMinutes(2));
        filterLogGroup("color IS NULL");
        awaitNoLag();

        setTtl(Duration.ofHours(1));
        deleteSettled(TOPIC, false);
        assertStartSettlesAt(0);
    }

    private void setTtl(Duration ttl) {
        fixture.broker()
                .topics()
                .alter(TOPIC, 0, TopicConfig.DEFAULTS.with(TopicSetting.TTL, ttl))
                .join();
    }

    @Test
    void addedPartitionWaitsForAGroupThatHasNoOffsetInIt() {
        fixture.broker().topics().alter(TOPIC, 2, TopicConfig.DEFAULTS).join();
        fixture.broker().groups().commit("audit", TOPIC, 1, 0, "").join();
        publishKilobytes(1);
        deleteSettled(TOPIC, false);
        assertStartSettlesAt(0);
    }

    @Test
    void deadLetterCanBeRedrivenAfterItsOriginalIsDeleted() {
        deleteSettled(TOPIC, true);
        publish(Records.record("poison"));
        settle(receive(1), Action.REJECT);
        await().until(() -> logStart(TOPIC) == 1);

        redrive(RedriveRequest.Action.START);
        assertThat(await().until(() -> texts(receive(1)), found -> !found.isEmpty()))
                .containsExactly("poison");
    }

    @Test
    void originalOfAnEditedDeadMessageDoesNotHoldTheStart() {
        deleteSettled(TOPIC, true);
        publish(Records.record("poison"));
        settle(receive(1), Action.PARK);
        MessagePlace place = new MessagePlace(0, 0);
        queues().operations()
                .edit(TOPIC, GROUP, place, Optional.empty(), List.of(), Set.of())
                .join();
        queues().operations().free(TOPIC, GROUP, List.of(place)).join();
        settle(receive(1), Action.REJECT);

        await().until(() -> logStart(TOPIC) == 1);
        assertThat(statistics().count(DeliveryState.DEAD)).isOne();
    }

    @Test
    void scheduledMessageOutlastsTheDeletionOfLaterOnes() {
        deleteSettled(TOPIC, true);
        publish(new Due.After(Duration.ofHours(1)), List.of(Records.record("scheduled")));
        publishKilobytes(1);
        settle(receive(1), Action.ACK);
        assertStartSettlesAt(1);

        fixture.passTime(Duration.ofHours(1));
        assertThat(await().until(() -> texts(receive(1)), found -> !found.isEmpty()))
                .containsExactly("scheduled");
    }
}
