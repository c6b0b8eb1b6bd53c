package io.mq.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.TopicConfig;
import io.mq.core.message.TopicConfigs;
import io.mq.core.message.TopicSetting;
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
