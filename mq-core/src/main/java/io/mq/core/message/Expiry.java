package io.mq.core.message;

import io.mq.batch.Record;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** From when on a message is not delivered any more. Times are milliseconds since 1970. */
public final class Expiry {
    public static final long NEVER = Long.MAX_VALUE;

    /** Has a message's time to live in milliseconds. A value that is no positive number means nothing. */
    public static final String HEADER = Record.TTL_HEADER;

    private static final Pattern MILLIS = Pattern.compile("[1-9][0-9]{0,14}");
    private static final Duration TTL_MAX = Duration.ofDays(36_500);

    private Expiry() {}

    /** By the topic's time to live alone. */
    public static long of(Topic topic, long appendTimeMillis) {
        Duration ttl = topic.config().lifetime().ttl().orElse(Duration.ZERO);
        return ttl.isZero() ? NEVER : appendTimeMillis + ttl.toMillis();
    }

    /** By the shorter of the topic's and the message's time to live. A dead letter's own does not count. */
    public static long of(Topic topic, Record record, long appendTimeMillis) {
        long expiry = of(topic, appendTimeMillis);
        // Spares decoding very many headers.
        if (record.lastHeaderValue(HEADER) == null) {
            return expiry;
        }
        for (Record.Header header : record.headers()) {
            if (header.name().equals(HEADER)
                    && MILLIS.matcher(header.value()).matches()
                    && !topic.name().endsWith(Names.DEAD_LETTER_SUFFIX)) {
                expiry = Math.min(expiry, appendTimeMillis + Long.parseLong(header.value()));
            }
        }
        return expiry;
    }

    /** @throws BrokerException {@link Reason#INVALID_FIELD} */
    public static Record withTtl(Record record, Duration ttl) {
        return record.with(List.of(
                new Record.Header(HEADER, Long.toString(requireTtl("ttl", ttl).toMillis()))));
    }

    static Duration requireTtl(String field, Duration ttl) {
        return Bounds.require(field, ttl, Duration.ofMillis(1), TTL_MAX, "1ms to 100 years");
    }
}
