package io.mq.core.command.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mq.core.command.CommandSamples;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.group.ConfigureGroupCommand;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import io.mq.core.message.group.DeliveryLimits;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupSetting;
import io.mq.core.message.group.GroupSettings;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupSettingRowsTest {

    /** The row that mq 0.5.0 writes for {@link CommandSamples#GROUP_SETTINGS}. */
    private static final String FIXED =
            "0c4c494d49545380808080808080e07f0c02f6a1d5edee66000a51554555450a61203d2031c80104feffffff0f0608020a";

    private static final String TAGGED =
            "00180202040a61203d203106c80108040a010c060e081002120a1480808080808080e07f160c18f6a1d5edee6600";

    private static String hex(GroupSettings settings) {
        return HexFormat.of()
                .formatHex(
                        Packer.pack(out -> SettingRows.packGroup(settings, out)).array());
    }

    private static GroupSettings read(String hex) {
        return SettingRows.unpackGroup(
                new Unpacker(ByteBuffer.wrap(HexFormat.of().parseHex(hex))));
    }

    @Test
    void taggedRowKeepsItsBytes() {
        assertThat(hex(CommandSamples.GROUP_SETTINGS)).isEqualTo(TAGGED);
        assertThat(read(TAGGED)).isEqualTo(CommandSamples.GROUP_SETTINGS);
    }

    @Test
    void rowsWithFixedLayoutsAreRead() {
        assertThat(read(FIXED)).isEqualTo(CommandSamples.GROUP_SETTINGS);
        assertThat(read("0a51554555450a61203d2031e0d403140ad00fc0cf2400a001"))
                .isEqualTo(GroupSettings.DEFAULTS.asQueue().withFilter("a = 1"));
    }

    @Test
    void everySettingIsStoredAndRequiresItsLevel() {
        for (GroupSetting<?> setting : GroupSetting.all()) {
            GroupSettings sample = GroupChange.sample(setting);

            assertThat(new ConfigureGroupCommand("g", Optional.empty(), sample, 0).requiredLevel())
                    .as(setting.name())
                    .isEqualTo(Math.max(FeatureLevels.RELEASE_0_6, setting.level()));
            assertThat(read(hex(sample))).isEqualTo(sample);
        }
    }

    /** Otherwise a compare-and-set that 0.5.0 journaled could fail in a replay. */
    @Test
    void settingsWithTheSameFixedBytesAreEqual() {
        GroupSettings defaults = GroupSettings.DEFAULTS;

        assertThat(List.of(
                        defaults.with(GroupSetting.RATE_LIMIT, -0.0),
                        defaults.with(GroupSetting.PREFETCH, 3).with(GroupSetting.PREFETCH, 10),
                        defaults.with(GroupSetting.LEASE, Duration.ofSeconds(30, 1)),
                        defaults.with(GroupSetting.BACKOFF, Duration.ofSeconds(1, 1)),
                        defaults.with(GroupSetting.BACKOFF_MAX, Duration.ofSeconds(300, 1)),
                        defaults.withLimits(CommandSamples.GROUP_SETTINGS.limits())
                                .withLimits(DeliveryLimits.NONE)))
                .containsOnly(defaults);
        assertThat(defaults.with(GroupSetting.MAX_ATTEMPTS, Integer.MAX_VALUE))
                .isEqualTo(defaults.with(GroupSetting.MAX_ATTEMPTS, -1));
    }

    @Test
    void unknownTagIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read("00027e02"))
                .withMessage("group setting 63 is unknown to this version of mq");
    }

    /** Defaults are not stored, so a changed default would change existing groups. */
    @Test
    void releasedFeatureLevelsKeepTheirSettingsAndDefaults() {
        assertThat(GroupSetting.all().stream()
                        .filter(setting -> setting.level() < FeatureLevels.NEWEST)
                        .map(setting -> setting.level() + " " + setting.name() + "=" + setting.defaultValue()))
                .containsExactlyInAnyOrder(
                        "6 ackMode=LOG",
                        "6 filter=",
                        "6 lease=PT30S",
                        "6 prefetch=10",
                        "6 maxAttempts=5",
                        "6 backoff=PT1S",
                        "6 backoffMax=PT5M",
                        "6 afterLastAttempt=DEAD_LETTER",
                        "6 brakePercent=80",
                        "9 rateLimit=0.0",
                        "9 concurrencyLimit=0",
                        "10 disconnectGrace=PT2S",
                        "10 timeLimit=PT0S");
    }
}
