package io.mq.core.broker.topic;

import io.mq.core.config.Configuration;
import io.mq.core.config.LimitSettings;
import io.mq.core.config.RetentionSettings;
import io.mq.core.config.Setting;
import io.mq.core.message.Lifetime;
import io.mq.core.message.TopicConfig;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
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
        return new TopicDefaults(
                new TopicConfig(
                        Optional.of(configuration.get(RetentionSettings.RETENTION)),
                        OptionalLong.of(configuration.get(RetentionSettings.RETENTION_BYTES)),
                        OptionalInt.of(Math.toIntExact(configuration.get(LimitSettings.MESSAGE_BYTES_MAX))),
                        Optional.of(false),
                        new Lifetime(
                                Optional.of(Duration.ZERO), Optional.of(false), Optional.empty(), Optional.of(false))),
                BROKER_SETTINGS.keySet().stream()
                        .filter(name -> configuration.isGiven(BROKER_SETTINGS.get(name)))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    TopicConfig effective(TopicConfig own) {
        return values.with(new TopicConfig(
                own.retention(), own.retentionBytes(), ownLimit(own), own.validateCompressed(), own.lifetime()));
    }

    Map<String, Source> sources(TopicConfig own) {
        Map<String, Source> sources = new LinkedHashMap<>();
        put(sources, "retention", own.retention().isPresent());
        put(sources, "retentionBytes", own.retentionBytes().isPresent());
        put(sources, "localRetention", own.localRetention().isPresent());
        put(sources, "ttl", own.lifetime().ttl().isPresent());
        put(sources, "messageBytesMax", ownLimit(own).isPresent());
        put(sources, "keepUnsettled", own.lifetime().keepUnsettled().isPresent());
        put(sources, "deleteSettled", own.lifetime().deleteSettled().isPresent());
        put(sources, "validateCompressed", own.validateCompressed().isPresent());
        return sources;
    }

    private void put(Map<String, Source> sources, String name, boolean isOwn) {
        Source inherited = configured.contains(name) ? Source.BROKER : Source.DEFAULT;
        sources.put(name, isOwn ? Source.TOPIC : inherited);
    }

    /** A topic's message size limit has no effect once the broker's limit has been lowered below it. */
    private OptionalInt ownLimit(TopicConfig own) {
        return own.messageBytesMax().stream()
                .filter(bytes -> bytes <= values.messageBytesMax().orElseThrow())
                .findAny();
    }
}
