package io.mq.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.TopicConfig;
import io.mq.core.message.TopicSetting;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopicMessagesTest {

    @Test
    void everySettingSurvivesARoundTrip() {
        for (TopicSetting<?> setting : TopicSetting.all()) {
            TopicConfig config = sample(setting);

            assertThat(TopicMessages.config(TopicMessages.toProto(config)))
                    .as(setting.name())
                    .isEqualTo(config);
        }
    }

    /** Returns a config with only this setting, at a value that is not its default. */
    @SuppressWarnings("unchecked") // A candidate of the wrong type is rejected at run time.
    private static TopicConfig sample(TopicSetting<?> setting) {
        for (Object candidate : List.of(Duration.ofHours(1), 1000L, 1000, true, false)) {
            try {
                if (!setting.defaultValue().equals(Optional.of(candidate))) {
                    TopicConfig config = TopicConfig.DEFAULTS.with((TopicSetting<Object>) setting, candidate);
                    assertThat(config.get(setting)).isPresent();
                    return config;
                }
            } catch (ClassCastException expected) {
                // The setting has another type.
            }
        }
        throw new AssertionError("add a candidate value for " + setting.name());
    }
}
