package io.mq.kafka.admin;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_DELETE;

import io.mq.core.broker.topic.TopicDefaults;
import io.mq.core.message.CleanupPolicy;
import io.mq.core.message.KafkaTopicConfig;
import io.mq.core.message.TopicConfig;
import io.mq.core.message.TopicSetting;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Translates between Kafka's topic settings and mq's. Kafka's own definitions give the names, types and valid ranges.
 * A setting without an mq equivalent is stored in {@link TopicSetting#KAFKA_CONFIG}, and has no effect unless it is
 * declared here.
 */
final class TopicConfigs {

    /** A setting's effective value, in Kafka's text form. */
    record Value(String text, ConfigSource source) {}

    /** @param parsed takes a value that Kafka's definition has parsed and validated */
    private record Mapping<T>(TopicSetting<T> setting, Function<Object, T> parsed, Function<T, Object> shown) {

        TopicConfig set(TopicConfig change, Object value) {
            return change.with(setting, parsed.apply(value));
        }

        String text(TopicConfig effective) {
            return shown.apply(effective.get(setting).orElseThrow()).toString();
        }
    }

    private static final String LAG_MIN = "min.compaction.lag.ms";
    private static final String LAG_MAX = "max.compaction.lag.ms";
    private static final String TIERED = "remote.storage.enable";

    /** mq has no retention of zero, so zero becomes the smallest value. */
    private static final Map<String, Mapping<?>> MAPPED = Map.of(
            "cleanup.policy",
            new Mapping<>(TopicSetting.CLEANUP_POLICY, TopicConfigs::policy, TopicConfigs::policyText),
            "retention.ms",
            new Mapping<>(
                    TopicSetting.RETENTION,
                    millis -> Duration.ofMillis(limit(millis)),
                    span -> limitText(span.toMillis())),
            "retention.bytes",
            new Mapping<>(TopicSetting.RETENTION_BYTES, TopicConfigs::limit, TopicConfigs::limitText),
            "max.message.bytes",
            new Mapping<>(TopicSetting.MESSAGE_BYTES_MAX, Integer.class::cast, bytes -> bytes),
            "delete.retention.ms",
            millis(TopicSetting.TOMBSTONE_RETENTION),
            LAG_MIN,
            millis(TopicSetting.COMPACTION_LAG_MIN),
            LAG_MAX,
            millis(TopicSetting.COMPACTION_LAG_MAX));

    /** The stored settings that Produce and Fetch apply, with mq's defaults. */
    private static final Map<String, String> APPLIED = Map.of(
            "compression.type",
            "producer",
            "message.timestamp.type",
            "CreateTime",
            "message.timestamp.before.max.ms",
            Long.toString(Long.MAX_VALUE),
            "message.timestamp.after.max.ms",
            Long.toString(Long.MAX_VALUE));

    private static final List<String> NAMES = LogConfig.nonInternalConfigNames();

    private final TopicDefaults defaults;

    TopicConfigs(TopicDefaults defaults) {
        this.defaults = defaults;
    }

    private static Mapping<Duration> millis(TopicSetting<Duration> setting) {
        return new Mapping<>(setting, millis -> Duration.ofMillis((Long) millis), Duration::toMillis);
    }

    private static long limit(Object value) {
        return (Long) value < 0 ? Long.MAX_VALUE : Math.max(1, (Long) value);
    }

    private static long limitText(long limit) {
        return limit == Long.MAX_VALUE ? -1 : limit;
    }

    private static CleanupPolicy policy(Object value) {
        List<?> policies = (List<?>) value;
        if (policies.isEmpty()) {
            throw new InvalidConfigurationException(
                    "cleanup.policy must not be empty; to keep all records, use 'delete' with retention.ms=-1");
        }
        if (!policies.contains(CLEANUP_POLICY_COMPACT)) {
            return CleanupPolicy.DELETE;
        }
        return policies.contains(CLEANUP_POLICY_DELETE) ? CleanupPolicy.COMPACT_DELETE : CleanupPolicy.COMPACT;
    }

    private static String policyText(CleanupPolicy policy) {
        return switch (policy) {
            case DELETE -> CLEANUP_POLICY_DELETE;
            case COMPACT -> CLEANUP_POLICY_COMPACT;
            case COMPACT_DELETE -> CLEANUP_POLICY_COMPACT + "," + CLEANUP_POLICY_DELETE;
        };
    }

    /** Returns the names of all settings, sorted. */
    static List<String> names() {
        return NAMES;
    }

    static boolean isWithoutEffect(String name) {
        return !MAPPED.containsKey(name) && !APPLIED.containsKey(name) && !name.equals(TIERED);
    }

    /** @throws InvalidConfigurationException if Kafka has no such setting */
    static ConfigKey definition(String name) {
        if (!NAMES.contains(name)) {
            throw new InvalidConfigurationException("Unknown topic config name: " + name);
        }
        return LogConfig.configKeys().get(name);
    }

    /** Returns the values of all settings, sorted by name, for a topic with the given settings of its own. */
    SortedMap<String, Value> values(TopicConfig own) {
        SortedMap<String, Value> values = new TreeMap<>();
        NAMES.forEach(name -> values.put(name, new Value(defaultText(name), ConfigSource.DEFAULT_CONFIG)));
        stored(own).forEach((name, text) -> values.replace(name, new Value(text, ConfigSource.TOPIC_CONFIG)));
        TopicConfig effective = defaults.effective(own);
        Map<String, TopicDefaults.Source> sources = defaults.sources(own);
        MAPPED.forEach((name, mapping) -> values.put(
                name,
                new Value(
                        mapping.text(effective),
                        source(sources.get(mapping.setting().name())))));
        return values;
    }

    private static Map<String, String> stored(TopicConfig own) {
        return own.get(TopicSetting.KAFKA_CONFIG).orElse(KafkaTopicConfig.NONE).values();
    }

    private static ConfigSource source(TopicDefaults.Source source) {
        return switch (source) {
            case TOPIC -> ConfigSource.TOPIC_CONFIG;
            case BROKER -> ConfigSource.STATIC_BROKER_CONFIG;
            case DEFAULT -> ConfigSource.DEFAULT_CONFIG;
        };
    }

    private static String defaultText(String name) {
        ConfigKey key = definition(name);
        return APPLIED.getOrDefault(name, ConfigDef.convertToString(key.defaultValue, key.type));
    }

    /** Returns the names of the settings that a topic has itself. */
    static List<String> ownNames(TopicConfig own) {
        return NAMES.stream()
                .filter(name -> MAPPED.containsKey(name)
                        ? own.get(MAPPED.get(name).setting()).isPresent()
                        : stored(own).containsKey(name))
                .toList();
    }

    /**
     * Returns the change that resets some settings of a topic, and then gives it new values.
     *
     * @throws InvalidConfigurationException if a name is unknown, or a value is invalid or cannot be honoured
     */
    static TopicConfig change(TopicConfig current, Map<String, String> values, Collection<String> resets) {
        TopicConfig change = TopicConfig.DEFAULTS;
        SortedMap<String, String> stored = new TreeMap<>();
        for (String name : resets) {
            if (MAPPED.containsKey(definition(name).name)) {
                change = change.withReset(MAPPED.get(name).setting());
            } else {
                stored.put(name, "");
            }
        }
        for (Map.Entry<String, String> entry : values.entrySet()) {
            ConfigKey key = definition(entry.getKey());
            Object value = parse(key, entry.getValue());
            if (MAPPED.containsKey(key.name)) {
                change = MAPPED.get(key.name).set(change, value);
            } else {
                stored.put(key.name, ConfigDef.convertToString(value, key.type));
            }
        }
        if (!stored.isEmpty()) {
            change = change.with(TopicSetting.KAFKA_CONFIG, new KafkaTopicConfig(stored));
        }
        requireLagsInOrder(current.with(change));
        return change;
    }

    private static Object parse(ConfigKey key, String text) {
        if (text == null) {
            throw new InvalidConfigurationException(key.name + " needs a value");
        }
        try {
            Object value = ConfigDef.parseType(key.name, text, key.type);
            if (key.validator != null) {
                key.validator.ensureValid(key.name, value);
            }
            if (key.name.equals(TIERED) && (Boolean) value) {
                throw new InvalidConfigurationException(
                        TIERED + " must be false; to tier a topic, set its local retention with mq's own tools");
            }
            return value;
        } catch (ConfigException e) {
            throw new InvalidConfigurationException(e.getMessage(), e);
        }
    }

    /** Ignores the default maximum, which is shorter than Kafka's. */
    private static void requireLagsInOrder(TopicConfig config) {
        Duration min = config.get(TopicSetting.COMPACTION_LAG_MIN).orElse(Duration.ZERO);
        Duration max = config.get(TopicSetting.COMPACTION_LAG_MAX).orElse(TopicConfig.FOREVER);
        if (min.compareTo(max) > 0) {
            throw new InvalidConfigurationException(
                    "%s (%d) must not exceed %s (%d)".formatted(LAG_MIN, min.toMillis(), LAG_MAX, max.toMillis()));
        }
    }
}
