package io.mq.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicConfigs;
import io.mq.core.message.topic.TopicSetting;
import org.junit.jupiter.api.Test;

class TopicMessagesTest {

    @Test
    void everySettingSurvivesARoundTrip() {
        for (TopicSetting<?> setting : TopicSetting.all()) {
            TopicConfig config = TopicConfigs.sample(setting);

            assertThat(TopicMessages.config(TopicMessages.toProto(config)))
                    .as(setting.name())
                    .isEqualTo(config);
        }
    }
}
