package io.mq.core.backlog;

import java.util.Locale;

/** The reason why a message failed permanently. Stored by ordinal, so add new constants at the end. */
public enum Cause {
    REJECTED,
    ATTEMPTS_EXHAUSTED,
    LEASE_EXPIRED,
    TIME_LIMIT;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
