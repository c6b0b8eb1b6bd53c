package io.mq.core.message;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Map;

/** Range checks for request fields. A value out of range is rejected with {@link Reason#INVALID_FIELD}. */
public final class Bounds {
    private Bounds() {}

    public static int require(String field, int value, int min, int max) {
        if (value < min || value > max) {
            throw invalid(field, "must be from %d to %d, found %d".formatted(min, max, value));
        }
        return value;
    }

    /**
     * Checks a duration and returns it truncated to milliseconds, the precision at which it is stored.
     *
     * @param bounds the allowed range as text, for the error message
     */
    public static Duration require(String field, Duration value, Duration min, Duration max, String bounds) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw invalid(field, "must be from " + bounds);
        }
        return Duration.ofMillis(value.toMillis());
    }

    public static BrokerException invalid(String field, String text) {
        return BrokerException.of(Reason.INVALID_FIELD, field + " " + text, Map.of("field", field));
    }
}
