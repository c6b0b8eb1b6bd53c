package io.mq.client;

/** The state of a message in a consumer group. */
public enum DeliveryState {
    /** Waiting to be delivered. */
    READY,
    /** Leased to a worker. In a log group, sent to a consumer but not committed yet. */
    LEASED,
    /** Waiting for its retry delay to end after a nack. */
    DELAYED,
    /** Waiting for an earlier message with the same key. */
    BLOCKED,
    /** Held until it is freed, redriven or skipped. */
    PARKED,
    /** Failed permanently and copied to {@code <topic>.dlq}. */
    DEAD,
    /** Acknowledged. In a log group, committed. */
    DONE,
    /** Excluded by the group's filter. */
    FILTERED,
    /** Not delivered because its time to live has passed. */
    EXPIRED,
    /** Skipped by a seek, by the group's start position, or by {@link QueueAdmin#skip}. */
    SKIPPED,
    /** Deleted by retention before it was delivered. */
    REMOVED,
    /** A state from a newer server that this client does not know. */
    UNKNOWN,
    /** Acknowledged by a prepared transaction, and held until that transaction is decided. */
    PREPARED;

    io.mq.proto.DeliveryState toProto() {
        return this == UNKNOWN
                ? io.mq.proto.DeliveryState.DELIVERY_STATE_UNSPECIFIED
                : io.mq.proto.DeliveryState.valueOf(name());
    }
}
