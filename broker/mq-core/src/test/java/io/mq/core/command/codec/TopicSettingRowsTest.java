package io.mq.core.command.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mq.core.command.FeatureLevels;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class TopicSettingRowsTest {

    @Test
    void checkpointRowCanHoldTaggedSettings() {
        TopicConfig config = TopicConfig.DEFAULTS
                .with(TopicSetting.DELETE_SETTLED, true)
                .with(TopicSetting.TTL, Duration.ofMillis(3));

        byte[] row = SettingRows.packTopic(config);

        assertThat(HexFormat.of().formatHex(row)).isEqualTo("7f0408060e02");
        assertThat(SettingRows.unpackTopic(row)).isEqualTo(config);
    }

    @Test
    void rowsWithFixedLayoutsAreRead() {
        TopicConfig expiring = TopicConfig.DEFAULTS
                .with(TopicSetting.TTL, Duration.ofMillis(2))
                .with(TopicSetting.KEEP_UNSETTLED, true);

        assertThat(read("0000000000000002 01")).isEqualTo(expiring);
        assertThat(read("0000000000000002 01 0000000000000003"))
                .isEqualTo(expiring.withLocalRetention(Duration.ofMillis(3)));
        assertThat(read("ffffffffffffffff ff ffffffffffffffff 01"))
                .isEqualTo(TopicConfig.DEFAULTS.with(TopicSetting.DELETE_SETTLED, true));
    }

    private static TopicConfig read(String hex) {
        return SettingRows.unpackTopic(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @Test
    void unknownTagIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SettingRows.unpackTopic(HexFormat.of().parseHex("7f027e02")))
                .withMessage("topic setting 63 is unknown to this version of mq");
    }

    /** A released node stops at an unknown tag. */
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
