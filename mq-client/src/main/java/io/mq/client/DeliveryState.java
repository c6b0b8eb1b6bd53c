package io.mq.client;

/** The state of a message in a consumer group. */
public enum DeliveryState {
    READY,
    /** Leased to a worker. In a log group, sent to a consumer but not committed yet. */
    LEASED,
    DELAYED,
    /** Waiting for an earlier message with the same key. */
    BLOCKED,
    PARKED,
    DEAD,
    DONE,
    FILTERED,
    EXPIRED,
    /** Skipped by a seek, by the group's start position, or by {@link QueueAdmin#skip}. */
    SKIPPED,
    /** Deleted by retention before it was delivered. */
    REMOVED,
    /** A state from a newer server that this client does not know. */
    UNKNOWN;

    private static final DeliveryState[] ALL = values();

    static DeliveryState of(io.mq.proto.DeliveryState proto) {
        return Fields.named(ALL, proto).orElse(UNKNOWN);
    }

    io.mq.proto.DeliveryState toProto() {
        return this == UNKNOWN
                ? io.mq.proto.DeliveryState.DELIVERY_STATE_UNSPECIFIED
                : io.mq.proto.DeliveryState.valueOf(name());
    }
}
