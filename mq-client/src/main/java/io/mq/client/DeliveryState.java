package io.mq.client;

/** What a message is to a group. */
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
    REMOVED,
    /** A state that a later version of the server has. */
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
