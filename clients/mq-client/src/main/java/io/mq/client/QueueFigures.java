package io.mq.client;

import io.mq.client.internal.support.Times;
import java.time.Duration;

/**
 * The statistics of a queue group in one topic. The counts from {@code ready} to {@code dead} give the number of
 * messages that are currently in each {@link DeliveryState}. The counts {@code acknowledged}, {@code filtered},
 * {@code expired} and {@code removed} are totals since the group was created.
 *
 * @param ready the number of messages that wait for delivery. Only the first 1,000 per partition are counted exactly.
 *     Later messages count as ready even if they will turn out to be filtered, expired or blocked.
 * @param oldestAge the age of the oldest message that is neither done nor dead
 * @param stateBytes the heap that the group's state uses on each node, in bytes
 * @param redrive the progress of the current or last redrive
 * @param prepared the number of messages that prepared transactions currently hold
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
        RedriveProgress redrive,
        long prepared) {

    /** Creates statistics without prepared messages. */
    public QueueFigures(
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
        this(
                topic,
                ready,
                leased,
                delayed,
                blocked,
                parked,
                dead,
                oldestAge,
                acknowledged,
                filtered,
                expired,
                removed,
                stateBytes,
                redrive,
                0);
    }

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
                RedriveProgress.of(proto.getRedrive()),
                proto.getPrepared());
    }
}
