package io.mq.core.message;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The per-topic configuration overrides. An empty setting follows the broker's default, even if the default changes
 * later.
 *
 * @param retention the minimum time that a message is kept, in whole milliseconds; {@link #FOREVER} for no limit
 * @param retentionBytes the minimum number of stored bytes that each partition keeps; {@link #UNLIMITED} for no limit
 * @param messageBytesMax the maximum size of a message, counting its key, payload and headers
 * @param validateCompressed whether a compressed batch is decompressed and validated before it is stored
 */
public record TopicConfig(
        Optional<Duration> retention,
        OptionalLong retentionBytes,
        OptionalInt messageBytesMax,
        Optional<Boolean> validateCompressed,
        Lifetime lifetime) {

    public static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);
    public static final long UNLIMITED = Long.MAX_VALUE;
    public static final TopicConfig DEFAULTS =
            new TopicConfig(Optional.empty(), OptionalLong.empty(), OptionalInt.empty(), Optional.empty());

    public TopicConfig {
        require("retention", retention.isEmpty() || isValidRetention(retention.get()), "be from 1 ms to 2^63-1 ms");
        // Truncate to milliseconds, as the journal does, so that the value is the same after a restart.
        retention = retention.map(given -> Duration.ofMillis(given.toMillis()));
        require("retention_bytes", retentionBytes.isEmpty() || retentionBytes.getAsLong() > 0, "be positive");
        require("message_bytes_max", messageBytesMax.isEmpty() || messageBytesMax.getAsInt() > 0, "be positive");
    }

    public TopicConfig(
            Optional<Duration> retention,
            OptionalLong retentionBytes,
            OptionalInt messageBytesMax,
            Optional<Boolean> validateCompressed) {
        this(retention, retentionBytes, messageBytesMax, validateCompressed, Lifetime.UNSET);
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

    /** Returns the retention time as reported to clients, with zero for no limit. */
    public Optional<Duration> shownRetention() {
        return retention.map(age -> age.equals(FOREVER) ? Duration.ZERO : age);
    }

    /** Returns the retention size as reported to clients, with zero for no limit. */
    public OptionalLong shownRetentionBytes() {
        return retentionBytes.equals(OptionalLong.of(UNLIMITED)) ? OptionalLong.of(0) : retentionBytes;
    }

    private static boolean isValidRetention(Duration retention) {
        return retention.compareTo(Duration.ofMillis(1)) >= 0 && retention.compareTo(FOREVER) <= 0;
    }

    /** Returns a copy in which the settings present in {@code change} replace the current settings. */
    public TopicConfig with(TopicConfig change) {
        return new TopicConfig(
                change.retention.or(() -> retention),
                change.retentionBytes.isPresent() ? change.retentionBytes : retentionBytes,
                change.messageBytesMax.isPresent() ? change.messageBytesMax : messageBytesMax,
                change.validateCompressed.or(() -> validateCompressed),
                lifetime.with(change.lifetime));
    }

    public TopicConfig withLifetime(Lifetime other) {
        return new TopicConfig(retention, retentionBytes, messageBytesMax, validateCompressed, other);
    }

    /** Returns how long the nodes keep an uploaded segment, or empty if the topic's segments are not uploaded. */
    public Optional<Duration> localRetention() {
        return lifetime.localRetention();
    }

    /** Returns a copy with the given local retention. In a change, {@link #FOREVER} removes the setting. */
    public TopicConfig withLocalRetention(Duration span) {
        return withLifetime(
                new Lifetime(lifetime.ttl(), lifetime.keepUnsettled(), Optional.of(span), lifetime.deleteSettled()));
    }

    private static void require(String field, boolean condition, String rule) {
        if (!condition) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD, "config." + field + " must " + rule, Map.of("field", "config." + field));
        }
    }
}
