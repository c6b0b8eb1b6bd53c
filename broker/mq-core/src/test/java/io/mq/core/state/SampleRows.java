package io.mq.core.state;

import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.group.GroupSettings;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.state.group.GroupRecords;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.topic.Catalog;
import io.mq.core.state.topic.Placements;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Adds sample rows to an image, for the tests of each form in which state is stored. */
public final class SampleRows {

    private SampleRows() {}

    public static StateImage withPlacementAndGroup(StateImage image) {
        return image.with(
                        Placements.BY_TOPIC,
                        Map.of(
                                1,
                                new Topic(1, "wide", 10_000, TopicConfig.DEFAULTS, 4096, Instant.EPOCH, 6).placement()))
                .with(
                        GroupRecords.GROUPS,
                        Map.of("g", new GroupRecord("g", GroupRecord.Kind.LOG, Instant.ofEpochMilli(7))));
    }

    public static StateImage withQueueSettings(StateImage image) {
        return image.with(
                        GroupRecords.SETTINGS,
                        Map.of(
                                "g",
                                GroupSettings.DEFAULTS.asQueue().withFilter("a = 'ü'"),
                                "tagged",
                                GroupSettings.DEFAULTS.asQueue()))
                .with(
                        Catalog.LIFETIMES,
                        Map.of(
                                1,
                                TopicConfig.DEFAULTS
                                        .with(TopicSetting.TTL, Duration.ZERO)
                                        .with(TopicSetting.KEEP_UNSETTLED, true)));
    }
}
