package io.mq.core.broker.topic;

import io.mq.core.config.Configuration;
import io.mq.core.config.LimitSettings;
import io.mq.core.config.RetentionSettings;
import io.mq.core.config.Setting;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The values of the settings that a topic does not set itself.
 *
 * @param configured the names of the topic settings whose value this node's configuration gives
 */
public record TopicDefaults(TopicConfig values, Set<String> configured) {

    /** Where the effective value of a setting comes from. */
    public enum Source {
        TOPIC,
        BROKER,
        DEFAULT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Map<String, Setting<?>> BROKER_SETTINGS = Map.of(
            "retention", RetentionSettings.RETENTION,
            "retentionBytes", RetentionSettings.RETENTION_BYTES,
            "messageBytesMax", LimitSettings.MESSAGE_BYTES_MAX);

    public static TopicDefaults from(Configuration configuration) {
        TopicConfig declared = TopicConfig.DEFAULTS;
        for (TopicSetting<?> setting : TopicSetting.all()) {
            declared = withDefault(declared, setting);
        }
        return new TopicDefaults(
                declared.with(TopicSetting.RETENTION, configuration.get(RetentionSettings.RETENTION))
                        .with(TopicSetting.RETENTION_BYTES, configuration.get(RetentionSettings.RETENTION_BYTES))
                        .with(
                                TopicSetting.MESSAGE_BYTES_MAX,
                                Math.toIntExact(configuration.get(LimitSettings.MESSAGE_BYTES_MAX))),
                BROKER_SETTINGS.keySet().stream()
                        .filter(name -> configuration.isGiven(BROKER_SETTINGS.get(name)))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    private static <T> TopicConfig withDefault(TopicConfig config, TopicSetting<T> setting) {
        return config.withOptional(setting, setting.defaultValue());
    }

    public TopicConfig effective(TopicConfig own) {
        return values.with(applicable(own));
    }

    public Map<String, Source> sources(TopicConfig own) {
        TopicConfig applicable = applicable(own);
        Map<String, Source> sources = new LinkedHashMap<>();
        for (TopicSetting<?> setting : TopicSetting.all()) {
            Source inherited = configured.contains(setting.name()) ? Source.BROKER : Source.DEFAULT;
            sources.put(setting.name(), applicable.get(setting).isPresent() ? Source.TOPIC : inherited);
        }
        return sources;
    }

    /** A topic's message size limit has no effect once the broker's limit has been lowered below it. */
    private TopicConfig applicable(TopicConfig own) {
        return own.withOptional(
                TopicSetting.MESSAGE_BYTES_MAX,
                own.get(TopicSetting.MESSAGE_BYTES_MAX)
                        .filter(bytes -> bytes <= values.messageBytesMax().orElseThrow()));
    }
}
