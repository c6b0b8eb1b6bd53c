package io.mq.grpc.wire;

import io.mq.core.delivery.StartPosition;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;

/** Converts start positions from their protobuf form. */
public final class StartPositions {

    private StartPositions() {}

    /**
     * Converts a position. An unset position means the earliest message.
     *
     * @throws BrokerException {@link Reason#INVALID_FIELD} if the position has an invalid timestamp
     */
    public static StartPosition of(String field, io.mq.proto.StartPosition position) {
        return switch (position.getPositionCase()) {
            case EARLIEST, POSITION_NOT_SET -> StartPosition.EARLIEST;
            case LATEST -> StartPosition.LATEST;
            case OFFSET -> new StartPosition.AtOffset(position.getOffset());
            case TIME -> new StartPosition.AtTime(Times.instant(field + ".time", position.getTime()));
        };
    }
}
