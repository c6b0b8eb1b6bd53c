package io.mq.core.message;

import java.util.Locale;

/** The state of a message from a consumer group's point of view. Stored by ordinal, so add new constants at the end. */
public enum DeliveryState {
    READY,
    /** Held by a consumer. In a log group, this means sent but not yet committed. */
    LEASED,
    DELAYED,
    /** Waiting for an earlier message with the same key. */
    BLOCKED,
    PARKED,
    DEAD,
    DONE,
    FILTERED,
    EXPIRED,
    /** Skipped by a seek, by the group's start position, or by an operator. */
    SKIPPED,
    /** Deleted by retention before it was delivered. */
    REMOVED,
    /** Acknowledged by a prepared transaction, and held until that transaction is decided. */
    PREPARED;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
