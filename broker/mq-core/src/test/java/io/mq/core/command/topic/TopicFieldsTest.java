package io.mq.core.command.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mq.core.command.FeatureLevels;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class TopicFieldsTest {

    @Test
    void checkpointRowCanHoldTaggedSettings() {
        TopicConfig config = TopicConfig.DEFAULTS
                .with(TopicSetting.DELETE_SETTLED, true)
                .with(TopicSetting.TTL, Duration.ofMillis(3));

        byte[] row = TopicFields.extendedToBytes(config, TopicFields.Layout.TAGGED);

        assertThat(HexFormat.of().formatHex(row)).isEqualTo("7f0408060e02");
        assertThat(TopicFields.extendedFromBytes(row)).isEqualTo(config);
    }

    @Test
    void unknownTagIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicFields.extendedFromBytes(HexFormat.of().parseHex("7f027e02")))
                .withMessage("topic setting 63 is unknown to this version of mq");
    }

    /** The fixed layouts would drop any other setting, and a released node stops at an unknown tag. */
    @Test
    void releasedFeatureLevelsGetNoNewSettings() {
        assertThat(TopicSetting.all().stream()
                        .filter(setting -> setting.level() < FeatureLevels.NEWEST)
                        .map(setting -> setting.name() + " " + setting.level()))
                .containsExactlyInAnyOrder(
                        "retention 1",
                        "retentionBytes 1",
                        "messageBytesMax 1",
                        "validateCompressed 1",
                        "ttl 6",
                        "keepUnsettled 6",
                        "localRetention 8",
                        "deleteSettled 8",
                        "destination 9",
                        "cleanupPolicy 9",
                        "tombstoneRetention 9",
                        "compactionLagMin 9",
                        "compactionLagMax 9",
                        "kafkaConfig 9",
                        "deduplicationWindow 9");
    }
}
