package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class AdminPurgeTest extends WithRealBroker {

    private static final OptionalInt ALL = OptionalInt.empty();

    @Test
    void plannedPurgeKeepsMessagesPublishedAfterTheDryRun() {
        publish("a", "b");
        Purged preview = admin.purgeTopic(TOPIC, ALL, PurgeOptions.DRY_RUN).join();
        publish("c");
        assertThat(preview.messages()).isEqualTo(2);
        assertThat(stored(TOPIC)).isEqualTo(3);

        admin.purgeTopic(TOPIC, ALL, PurgeOptions.planned(preview.plan())).join();

        assertThat(stored(TOPIC)).isEqualTo(1);
    }

    @Test
    void trimDeletesOnlyMessagesBeforeTheOffsetOrTime() {
        publish("a", "b", "c");

        assertThat(admin.trimTopic(TOPIC, OptionalInt.of(0), 1, PurgeOptions.NOW)
                        .join()
                        .partitions())
                .containsExactly(new Purged.Partition(new TopicPartition(TOPIC, 0), 1, 1, 2));
        admin.trimTopic(TOPIC, ALL, Instant.EPOCH, PurgeOptions.NOW).join();
        assertThat(stored(TOPIC)).isEqualTo(2);
        admin.trimTopic(TOPIC, ALL, Instant.now().plus(HOUR), PurgeOptions.NOW).join();
        assertThat(stored(TOPIC)).isZero();
    }

    @Test
    void invalidPlanOffsetOrPartitionDeletesNothing() {
        publish("a");

        assertThatThrownBy(() -> PurgeOptions.planned("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(
                        () -> admin.trimTopic(TOPIC, ALL, 2, PurgeOptions.NOW).join())
                .hasCauseInstanceOf(MqException.class)
                .hasMessageContaining("out of range");
        assertThatThrownBy(() -> admin.purgeTopic(TOPIC, OptionalInt.of(1), PurgeOptions.NOW)
                        .join())
                .hasCauseInstanceOf(MqException.class);
        assertThat(stored(TOPIC)).isEqualTo(1);
    }

    @Test
    void groupPurgeLeavesMessagesInTheTopic() {
        admin.alterGroup(GROUP, GroupSettings.QUEUE, List.of(TOPIC)).join();
        publish("a", "b");
        Purged preview = admin.purgeGroup(GROUP, Optional.of(TOPIC), PurgeOptions.DRY_RUN)
                .join();
        publish("c");

        Purged purged = admin.purgeGroup(GROUP, Optional.of(TOPIC), PurgeOptions.planned(preview.plan()))
                .join();

        assertThat(purged.groups()).containsExactly(new Purged.Group(GROUP, 2, 0, 0, 0, 0));
        assertThat(admin.purgeGroup(GROUP, Optional.empty(), PurgeOptions.NOW)
                        .join()
                        .messages())
                .isEqualTo(1);
        assertThat(stored(TOPIC)).isEqualTo(3);
    }
}
