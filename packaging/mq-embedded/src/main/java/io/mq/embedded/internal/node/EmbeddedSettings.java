package io.mq.embedded.internal.node;

import io.mq.core.broker.shard.Limits;
import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.JwtSettings;
import io.mq.core.config.KafkaSettings;
import io.mq.core.config.LimitSettings;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.ProcessSource;
import io.mq.core.config.RetentionSettings;
import io.mq.core.config.Setting;
import io.mq.core.config.Settings;
import io.mq.core.config.StorageSettings;
import io.mq.core.config.StoreSettings;
import io.mq.core.objectstore.S3Config;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** The defaults that differ from a server's, and the settings that an embedded broker refuses. */
final class EmbeddedSettings {

    private static final Map<String, String> DEFAULTS = Map.of(
            // The application owns the heap. The budget is still at least 256 MiB.
            LimitSettings.HEAP_PERCENT.key(), "1",
            // A client may be unable to respond while its test waits for a restart.
            NodeSettings.SHUTDOWN_GRACE.key(), "100ms",
            KafkaSettings.INITIAL_REBALANCE_DELAY.key(), "0s",
            KafkaSettings.HEARTBEAT_INTERVAL.key(), "500ms");

    private static final long JOURNAL_MARGIN_BYTES = 1 << 20;

    /** Matches a quoted command as a whole, because its options must stay. */
    private static final Pattern COMMAND_OR_OPTION = Pattern.compile("'mq [^']*'|(?<= )--[a-z-]+");

    private EmbeddedSettings() {}

    static Configuration read(Map<String, String> given, boolean isTemporary) {
        Configuration configuration = ProcessSource.readIsolated(given, DEFAULTS);
        refuseIf(configuration.get(ClusterSettings.ADDR).isPresent(), ClusterSettings.ADDR, "cluster");
        refuseIf(configuration.get(JwtSettings.KEYS).isPresent(), JwtSettings.KEYS, "single sign-on");
        refuseIf(!configuration.get(JwtSettings.ISSUER).isEmpty(), JwtSettings.ISSUER, "single sign-on");
        refuseIf(S3Config.isSelected(configuration), StoreSettings.URL, "S3 client");
        if (!isTemporary) {
            return configuration;
        }
        Map<String, String> defaults = new HashMap<>(DEFAULTS);
        defaults.put(StorageSettings.FREE_BYTES_MIN.key(), "0");
        // Retention and compaction follow an advance of the clock within this time.
        defaults.put(RetentionSettings.INTERVAL.key(), "100ms");
        // Each start fills two journal files with zeros.
        long journalBytes = Limits.from(configuration).batchBytesMax() + JOURNAL_MARGIN_BYTES;
        defaults.put(StorageSettings.JOURNAL_FILE_BYTES.key(), Long.toString(journalBytes));
        return ProcessSource.readIsolated(given, defaults);
    }

    /** Replaces the server's options in an error, such as {@code --data-dir}, with the keys that the builder takes. */
    static String withKeysForOptions(String message) {
        return COMMAND_OR_OPTION
                .matcher(message)
                .replaceAll(match -> Settings.all().stream()
                        .filter(setting -> setting.option().equals(match.group()))
                        .map(setting -> setting.key())
                        .findFirst()
                        .orElse("$0"));
    }

    private static void refuseIf(boolean isSet, Setting<?> setting, String feature) {
        if (isSet) {
            throw new IllegalArgumentException(
                    "it has no %s; remove %s, or test against 'mq server'".formatted(feature, setting.key()));
        }
    }
}
