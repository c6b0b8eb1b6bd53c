package io.mq.core.access;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.Locale;
import java.util.Map;

/** The kinds of limit that a {@link Quota} can set. The constant names are stored and must not change. */
public enum QuotaLimit {
    /**
     * A quota for a byte rate must be at least 1 KiB/s, because a lower rate could delay a single message for minutes.
     */
    PUBLISH_BYTES("publishBytes", "bytes per second", 1_024),
    CONSUME_BYTES("consumeBytes", "bytes per second", 1_024),
    PUBLISH_MESSAGES("publishMessages", "messages per second", 1),
    CONSUME_MESSAGES("consumeMessages", "messages per second", 1),
    /** Open gRPC and Kafka connections to one node. */
    CONNECTIONS("connections", "connections to a node", 1),
    /** The number of existing topics that the user has created, counted across the cluster. */
    TOPICS("topics", "topics", 0);

    private final String field;
    private final String unit;
    private final long min;

    QuotaLimit(String field, String unit, long min) {
        this.field = field;
        this.unit = unit;
        this.min = min;
    }

    public String storedName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @throws BrokerException {@link Reason#INVALID_FIELD} if the value is below the minimum for this limit */
    public void requireValid(long value) {
        if (value < min) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "%s must be at least %d, found %d; omit it for no limit".formatted(field, min, value),
                    Map.of("field", field));
        }
    }

    /**
     * Creates the error for a user who has reached this limit.
     *
     * @param advice a remedy that the user can apply without an administrator
     */
    public BrokerException exceeded(long max, String advice) {
        return BrokerException.of(
                Reason.QUOTA_EXCEEDED,
                "exceeded this user's quota of %d %s; %s, or ask an administrator to raise the quota"
                        .formatted(max, unit, advice),
                Map.of("quota", field, "max", Long.toString(max)));
    }
}
