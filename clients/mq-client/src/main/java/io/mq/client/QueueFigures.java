package io.mq.client;

import io.mq.client.internal.support.Times;
import java.time.Duration;

/**
 * The statistics of a queue group in one topic. The counts from {@code ready} to {@code dead} give the number of
 * messages that are currently in each {@link DeliveryState}. The counts {@code acknowledged}, {@code filtered},
 * {@code expired}, {@code removed}, {@code skipped} and {@code deadDeleted} are totals since the group was created.
 *
 * @param ready the number of messages that wait for delivery. Only the first 1,000 per partition are counted exactly.
 *     Later messages count as ready even if they will turn out to be filtered, expired or blocked.
 * @param oldestAge the age of the oldest message that is neither done nor dead
 * @param stateBytes the heap that the group's state uses on each node, in bytes
 * @param redrive the progress of the current or last redrive
 * @param prepared the number of messages that prepared transactions currently hold
 * @param skipped the number of messages that a seek, purge, skip, cancellation or discard has dropped
 * @param deadDeleted the number of dead letters that were deleted before they were redriven or discarded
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
        long prepared,
        long skipped,
        long deadDeleted) {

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
                proto.getPrepared(),
                proto.getSkipped(),
                proto.getDeadDeleted());
    }
}
