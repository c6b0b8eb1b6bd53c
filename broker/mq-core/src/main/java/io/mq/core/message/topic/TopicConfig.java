package io.mq.core.message.topic;

import io.mq.core.error.BrokerException;
import io.mq.core.message.Packer;
import io.mq.core.message.TaggedFields.Marker;
import io.mq.core.message.Unpacker;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The per-topic configuration overrides. An empty setting follows the broker's default, even if the default changes
 * later. Immutable. {@link TopicSetting} declares the settings.
 */
public final class TopicConfig {

    public static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);
    public static final long UNLIMITED = Long.MAX_VALUE;
    public static final TopicConfig DEFAULTS = new TopicConfig(new TreeMap<>());

    /** The checked values, by the tags of their settings. */
    private final SortedMap<Integer, Object> values;

    private TopicConfig(SortedMap<Integer, Object> values) {
        this.values = values;
    }

    public TopicConfig(
            Optional<Duration> retention,
            OptionalLong retentionBytes,
            OptionalInt messageBytesMax,
            Optional<Boolean> validateCompressed) {
        this(DEFAULTS.withOptional(TopicSetting.RETENTION, retention)
                .withOptional(
                        TopicSetting.RETENTION_BYTES,
                        retentionBytes.stream().boxed().findAny())
                .withOptional(
                        TopicSetting.MESSAGE_BYTES_MAX,
                        messageBytesMax.stream().boxed().findAny())
                .withOptional(TopicSetting.VALIDATE_COMPRESSED, validateCompressed)
                .values);
    }

    /** Creates a configuration from a client's request, in which a retention of zero means no limit. */
    public static TopicConfig fromRequest(
            Optional<Duration> retention,
            OptionalLong retentionBytes,
            OptionalInt messageBytesMax,
            Optional<Boolean> validateCompressed) {
        return new TopicConfig(
                retention.map(age -> age.isZero() ? FOREVER : age),
                retentionBytes.equals(OptionalLong.of(0)) ? OptionalLong.of(UNLIMITED) : retentionBytes,
                messageBytesMax,
                validateCompressed);
    }

    public <T> Optional<T> get(TopicSetting<T> setting) {
        return resets(setting) ? Optional.empty() : Optional.ofNullable(setting.cast(values.get(setting.tag())));
    }

    /** Returns a copy of this change that also resets a setting, so that the topic follows the default again. */
    public TopicConfig withReset(TopicSetting<?> setting) {
        return edited(copy -> copy.put(setting.tag(), Marker.RESET));
    }

    public boolean resets(TopicSetting<?> setting) {
        return values.get(setting.tag()) == Marker.RESET;
    }

    public Optional<Duration> retention() {
        return get(TopicSetting.RETENTION);
    }

    public OptionalLong retentionBytes() {
        return get(TopicSetting.RETENTION_BYTES).map(OptionalLong::of).orElse(OptionalLong.empty());
    }

    public OptionalInt messageBytesMax() {
        return get(TopicSetting.MESSAGE_BYTES_MAX).map(OptionalInt::of).orElse(OptionalInt.empty());
    }

    public Optional<Boolean> validateCompressed() {
        return get(TopicSetting.VALIDATE_COMPRESSED);
    }

    public Optional<Duration> localRetention() {
        return get(TopicSetting.LOCAL_RETENTION);
    }

    public CleanupPolicy cleanupPolicy() {
        return get(TopicSetting.CLEANUP_POLICY).orElse(CleanupPolicy.DELETE);
    }

    public boolean isCompacted() {
        return cleanupPolicy() != CleanupPolicy.DELETE;
    }

    /** Returns the retention time as reported to clients, with zero for no limit. */
    public Optional<Duration> shownRetention() {
        return retention().map(age -> age.equals(FOREVER) ? Duration.ZERO : age);
    }

    /** Returns the retention size as reported to clients, with zero for no limit. */
    public OptionalLong shownRetentionBytes() {
        return retentionBytes().equals(OptionalLong.of(UNLIMITED)) ? OptionalLong.of(0) : retentionBytes();
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /** Returns the highest feature level of the settings that are present, or 0 if there are none. */
    public int level() {
        return values.keySet().stream()
                .map(TopicSetting.FIELDS::of)
                .mapToInt(TopicSetting::level)
                .max()
                .orElse(0);
    }

    /** Returns a copy with the given value, or throws a {@link BrokerException} if the value is invalid. */
    public <T> TopicConfig with(TopicSetting<T> setting, T value) {
        return edited(copy -> copy.put(setting.tag(), setting.checked(value)));
    }

    /**
     * Applies a requested change: like {@link #plus}, but a reset or a value that stands for "none" removes its setting,
     * and Kafka settings are {@linkplain KafkaTopicConfig#with merged}.
     */
    public TopicConfig with(TopicConfig change) {
        KafkaTopicConfig kafka = get(TopicSetting.KAFKA_CONFIG).orElse(KafkaTopicConfig.NONE);
        return plus(change).edited(copy -> {
            copy.values().removeIf(value -> value == Marker.RESET);
            change.get(TopicSetting.KAFKA_CONFIG)
                    .ifPresent(changed -> copy.put(TopicSetting.KAFKA_CONFIG.tag(), kafka.with(changed)));
            copy.remove(TopicSetting.LOCAL_RETENTION.tag(), FOREVER);
            copy.remove(TopicSetting.DESTINATION.tag(), "");
            copy.remove(TopicSetting.KAFKA_CONFIG.tag(), KafkaTopicConfig.NONE);
        });
    }

    /** Returns a copy with the given value, or without the setting if the value is empty. */
    public <T> TopicConfig withOptional(TopicSetting<T> setting, Optional<T> value) {
        return value.isPresent() ? with(setting, value.get()) : edited(copy -> copy.remove(setting.tag()));
    }

    public TopicConfig withLocalRetention(Duration span) {
        return with(TopicSetting.LOCAL_RETENTION, span);
    }

    /** Returns a copy in which the settings present in {@code other} replace the current settings. */
    public TopicConfig plus(TopicConfig other) {
        return edited(copy -> copy.putAll(other.values));
    }

    public TopicConfig only(Predicate<TopicSetting<?>> isKept) {
        return edited(copy -> copy.keySet().removeIf(tag -> !isKept.test(TopicSetting.FIELDS.of(tag))));
    }

    private TopicConfig edited(Consumer<SortedMap<Integer, Object>> edit) {
        SortedMap<Integer, Object> copy = new TreeMap<>(values);
        edit.accept(copy);
        return new TopicConfig(copy);
    }

    /** Writes the settings that are present as tagged fields. */
    public void pack(Packer out) {
        TopicSetting.FIELDS.pack(out, values);
    }

    public static TopicConfig unpack(Unpacker in) {
        return new TopicConfig(TopicSetting.FIELDS.unpack(in));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TopicConfig that && values.equals(that.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return "TopicConfig" + TopicSetting.FIELDS.describe(values);
    }
}
