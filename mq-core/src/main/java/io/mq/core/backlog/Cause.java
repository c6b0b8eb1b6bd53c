package io.mq.core.backlog;

import java.util.Locale;

/** Why a message has failed for good. Stored by position: a new constant comes last. */
public enum Cause {
    REJECTED,
    ATTEMPTS_EXHAUSTED,
    LEASE_EXPIRED;

    /** As people read it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
