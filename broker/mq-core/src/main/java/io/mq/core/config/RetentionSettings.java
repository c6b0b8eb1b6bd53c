package io.mq.core.config;

import io.mq.core.message.TopicConfig;
import java.time.Duration;

/**
 * Settings for message retention and producer expiry ({@code mq.topic.*}, {@code mq.retention.*} and
 * {@code mq.producers.*}).
 */
public final class RetentionSettings {

    static final SettingGroup GROUP = new SettingGroup("Retention");

    public static final Setting<Duration> RETENTION = GROUP.add(
            "mq.topic.retention",
            "duration or 'forever'",
            Parsers.FOREVER,
            "at least 1s",
            "How long messages are retained, unless the topic overrides it.",
            Parsers.durationOrForever(Duration.ofSeconds(1), TopicConfig.FOREVER));

    public static final Setting<Long> RETENTION_BYTES = GROUP.add(
            "mq.topic.retention-bytes",
            "bytes or 'unlimited'",
            Parsers.UNLIMITED,
            "at least 1",
            "How many bytes each partition retains, unless the topic overrides it.",
            Parsers.bytesOrUnlimited(1));

    public static final Setting<Duration> INTERVAL = GROUP.duration(
            "mq.retention.interval",
            "30s",
            Duration.ofMillis(100),
            SettingGroup.DAY,
            "The interval between retention checks.");

    public static final Setting<Duration> PRODUCER_EXPIRATION = GROUP.duration(
            "mq.producers.expiration",
            "7d",
            Duration.ofSeconds(1),
            Duration.ofDays(3650),
            "How long an idempotent producer may be idle before its state expires.");

    private RetentionSettings() {}
}
