package io.mq.core.message.topic;

import io.mq.batch.ExpiryHeaders;
import io.mq.batch.Record;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.Names;
import java.time.Duration;
import java.util.List;

/** Computes the time after which a message is no longer delivered. Times are in milliseconds since the Unix epoch. */
public final class Expiry {
    public static final long NEVER = Long.MAX_VALUE;

    /** The header that holds a message's TTL in milliseconds. A value that is not a positive integer is ignored. */
    public static final String HEADER = Record.TTL_HEADER;

    private static final Duration TTL_MAX = Duration.ofDays(36_500);

    private Expiry() {}

    /** Returns the expiry time based only on the topic's TTL. */
    public static long of(Topic topic, long appendTimeMillis) {
        Duration ttl = topic.config().get(TopicSetting.TTL).orElse(Duration.ZERO);
        return ttl.isZero() ? NEVER : appendTimeMillis + ttl.toMillis();
    }

    /** Returns the earlier of the message's own expiry time and the one that the topic's TTL gives. */
    public static long of(Topic topic, Record record, long appendTimeMillis) {
        return Math.min(of(topic, appendTimeMillis), own(topic, record, appendTimeMillis));
    }

    /** Returns the earlier of the times that the message's TTL and its expiry header give. Dead letters have none. */
    public static long own(Topic topic, Record record, long appendTimeMillis) {
        long expiry = NEVER;
        String absolute = record.lastHeaderValue(Record.EXPIRES_HEADER);
        if (absolute != null
                && ExpiryHeaders.EPOCH_MILLIS.matcher(absolute).matches()
                && !topic.name().endsWith(Names.DEAD_LETTER_SUFFIX)) {
            expiry = Long.parseLong(absolute);
        }
        // Avoids decoding all headers of a record that has no TTL header.
        if (record.lastHeaderValue(HEADER) == null) {
            return expiry;
        }
        for (Record.Header header : record.headers()) {
            if (header.name().equals(HEADER)
                    && ExpiryHeaders.MILLIS.matcher(header.value()).matches()
                    && !topic.name().endsWith(Names.DEAD_LETTER_SUFFIX)) {
                expiry = Math.min(expiry, appendTimeMillis + Long.parseLong(header.value()));
            }
        }
        return expiry;
    }

    /**
     * Returns the record with a TTL header added.
     *
     * @throws BrokerException {@link Reason#INVALID_FIELD} if the TTL is out of range
     */
    public static Record withTtl(Record record, Duration ttl) {
        return record.with(List.of(
                new Record.Header(HEADER, Long.toString(requireTtl("ttl", ttl).toMillis()))));
    }

    /**
     * Refuses an expiry header that would have no effect.
     *
     * @throws BrokerException {@link Reason#INVALID_FIELD}
     */
    public static void requireValid(List<Record.Header> headers) {
        for (Record.Header header : headers) {
            ExpiryHeaders.findProblem(header).ifPresent(problem -> {
                throw Bounds.invalid("headers", problem);
            });
        }
    }

    static Duration requireTtl(String field, Duration ttl) {
        return Bounds.require(field, ttl, Duration.ofMillis(1), TTL_MAX, "1ms to 100 years");
    }
}
