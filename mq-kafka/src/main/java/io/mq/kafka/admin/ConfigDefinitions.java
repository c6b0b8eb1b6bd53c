package io.mq.kafka.admin;

import io.mq.kafka.record.RecordSettings;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.storage.internals.log.LogConfig;

/** The names, types and valid ranges of the settings that a topic can have in Kafka 2.8 or later. */
final class ConfigDefinitions {

    /** The names in the newest Kafka. Only these are described if a topic does not set them. */
    static final List<String> CURRENT_NAMES = List.copyOf(LogConfig.nonInternalConfigNames());

    /** The settings that Kafka has since removed, or whose ranges it has narrowed. */
    private static final Map<String, ConfigKey> FORMER = new ConfigDef()
            .define("message.format.version", ConfigDef.Type.STRING, Importance.LOW, "")
            .define("message.downconversion.enable", ConfigDef.Type.BOOLEAN, Importance.LOW, "")
            .define(
                    RecordSettings.TIMESTAMP_DIFFERENCE_MAX,
                    ConfigDef.Type.LONG,
                    0L,
                    Range.atLeast(0),
                    Importance.LOW,
                    "")
            .define("flush.messages", ConfigDef.Type.LONG, 0L, Range.atLeast(0), Importance.LOW, "")
            .define("segment.bytes", ConfigDef.Type.INT, 14, Range.atLeast(14), Importance.LOW, "")
            .define("segment.index.bytes", ConfigDef.Type.INT, 0, Range.atLeast(0), Importance.LOW, "")
            .configKeys();

    static final List<String> NAMES = Stream.concat(CURRENT_NAMES.stream(), FORMER.keySet().stream())
            .distinct()
            .toList();

    /** The settings that Confluent's and Redpanda's brokers add. Their values are not validated. */
    private static final Pattern OF_VENDOR = Pattern.compile(
            "(confluent|redpanda|(initial[.])?retention[.]local[.]target)[.][\\w.-]+|write[.]caching|flush[.]bytes");

    private ConfigDefinitions() {}

    static boolean isOfVendor(String name) {
        return OF_VENDOR.matcher(name).matches();
    }

    static boolean isKnown(String name) {
        return NAMES.contains(name) || isOfVendor(name);
    }

    /** @throws InvalidConfigurationException if the name is unknown */
    static ConfigKey of(String name) {
        if (isOfVendor(name)) {
            return new ConfigDef()
                    .define(name, ConfigDef.Type.STRING, Importance.LOW, "")
                    .configKeys()
                    .get(name);
        }
        if (!NAMES.contains(name)) {
            throw new InvalidConfigurationException("Unknown topic config name: " + name);
        }
        return LogConfig.configKeys().getOrDefault(name, FORMER.get(name));
    }

    /** @throws InvalidConfigurationException if the name is unknown or the value is invalid */
    static Object parse(String name, String text) {
        ConfigKey key = FORMER.getOrDefault(name, of(name));
        if (text == null) {
            throw new InvalidConfigurationException(name + " needs a value");
        }
        try {
            Object parsed = ConfigDef.parseType(name, text, key.type);
            // Older releases of Kafka allow repeated items.
            Object value =
                    parsed instanceof List<?> items ? items.stream().distinct().toList() : parsed;
            if (key.validator != null) {
                key.validator.ensureValid(name, value);
            }
            return value;
        } catch (ConfigException e) {
            throw new InvalidConfigurationException(e.getMessage(), e);
        }
    }
}
