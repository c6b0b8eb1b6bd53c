package io.mq.core.message;

import java.util.Locale;

/** What a message is to a consumer group. Stored by position: a new constant comes last. */
public enum DeliveryState {
    READY,
    /** In a log group: sent and not committed. */
    LEASED,
    DELAYED,
    /** Behind an earlier message of its key. */
    BLOCKED,
    PARKED,
    DEAD,
    DONE,
    FILTERED,
    EXPIRED,
    /** By a seek, by where the group began, or by hand. */
    SKIPPED,
    /** Taken by retention before it was delivered. */
    REMOVED;

    /** As people write it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
