package io.mq.core.broker.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.topic.TopicDefaults.Source;
import io.mq.core.config.Configuration;
import io.mq.core.message.topic.TopicConfig;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class TopicDefaultsTest {

    @Test
    void eachValueComesFromTheTopicTheBrokerOrTheDefault() {
        Map<String, String> given = Map.of("mq.topic.retention", "7d", "mq.limits.message-bytes-max", "1000");
        TopicDefaults defaults =
                TopicDefaults.from(Configuration.read(given.keySet(), key -> Optional.ofNullable(given.get(key))));
        TopicConfig own =
                new TopicConfig(Optional.empty(), OptionalLong.empty(), OptionalInt.of(2000), Optional.of(true));

        assertThat(defaults.effective(own))
                .returns(Optional.of(Duration.ofDays(7)), TopicConfig::retention)
                .returns(OptionalLong.of(0), TopicConfig::shownRetentionBytes)
                .returns(OptionalInt.of(1000), TopicConfig::messageBytesMax);
        assertThat(defaults.sources(own))
                .containsEntry("retention", Source.BROKER)
                .containsEntry("retentionBytes", Source.DEFAULT)
                .containsEntry("messageBytesMax", Source.BROKER)
                .containsEntry("validateCompressed", Source.TOPIC);
    }
}
