package io.mq.client;

import java.time.Duration;

/**
 * A queue group's messages in one topic. {@code acknowledged}, {@code filtered}, {@code expired} and {@code removed} count
 * from the group's beginning.
 *
 * @param ready beyond the first 1000 of a partition, also those that will turn out to be filtered, expired or blocked
 * @param oldestAge of the oldest message that is neither done nor dead
 * @param stateBytes what the group's state takes of each node's heap
 */
public record QueueFigures(
        String topic,
        long ready,
        long leased,
        long delayed,
        long blocked,
        long parked,
        long dead,
        Duration oldestAge,
        long acknowledged,
        long filtered,
        long expired,
        long removed,
        long stateBytes,
        RedriveProgress redrive) {

    static QueueFigures of(io.mq.proto.QueueFigures proto) {
        return new QueueFigures(
                proto.getTopic(),
                proto.getReady(),
                proto.getLeased(),
                proto.getDelayed(),
                proto.getBlocked(),
                proto.getParked(),
                proto.getDead(),
                Times.of(proto.getOldestAge()),
                proto.getAcknowledged(),
                proto.getFiltered(),
                proto.getExpired(),
                proto.getRemoved(),
                proto.getStateBytes(),
                RedriveProgress.of(proto.getRedrive()));
    }
}
