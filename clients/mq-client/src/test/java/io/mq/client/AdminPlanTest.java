package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AdminPlanTest extends WithRealBroker {

    private void publish() {
        producer.send(Message.of("m")).join();
    }

    private static List<String> kinds(Plan<?> plan) {
        return plan.effects().stream().map(Plan.Effect::kind).toList();
    }

    private static void assertOutdated(Plan<?> plan) {
        assertThatThrownBy(plan.confirm()::join).hasMessageContaining("PLAN_CHANGED");
    }

    @Test
    void outdatedPlanIsRefusedAndItsSuccessorAcceptsTraffic() {
        Plan<Void> empty = admin.planDeleteTopic(TOPIC).join();
        publish();

        assertOutdated(empty);
        Plan<Void> busy = empty.refresh().join();
        assertThat(kinds(busy)).containsExactly("topic", "messages", "in_use");

        publish();
        busy.confirm().join();
        assertThat(admin.listTopics("", "").join().items()).isEmpty();
    }

    @Test
    void everyActionKeepsToItsPlan() {
        admin.alterGroup(GROUP, GroupSettings.NONE, List.of(TOPIC)).join();
        Plan<TopicInfo> alter = admin.planAlterTopic(
                        TOPIC, OptionalInt.empty(), TopicSettings.NONE.withTtl(Duration.ofHours(1)))
                .join();
        Plan<Void> delete = admin.planDeleteGroup(GROUP).join();
        Plan<List<Sought>> skip = admin.planSeek(TOPIC, GROUP, OptionalInt.empty(), StartFrom.latest(), Set.of())
                .join();
        assertThat(queue.planRedriveAll(0).join().confirm().join().remaining()).isZero();
        publish();

        List.of(alter, delete, skip).forEach(AdminPlanTest::assertOutdated);

        Plan<List<Sought>> current = skip.refresh().join();
        assertThat(kinds(current)).containsExactly("unsettled", "in_use");
        assertThat(current.confirm().join()).extracting(Sought::offset).containsExactly(1L);
        delete.confirm().join();
        assertThat(admin.listGroups("", "").join().items()).isEmpty();
    }

    @Test
    void pruningDeletesNoGroupThatItsPlanHasNotShown() {
        PruneOptions options = PruneOptions.idleFor(Duration.ZERO);
        Plan<List<IdleGroup>> none = admin.planPruneGroups(options).join();
        admin.commit(new TopicPartition(TOPIC, 0), "later", 0).join();

        assertOutdated(none);

        assertThat(none.refresh().join().confirm().join())
                .extracting(IdleGroup::name)
                .contains("later");
    }
}
