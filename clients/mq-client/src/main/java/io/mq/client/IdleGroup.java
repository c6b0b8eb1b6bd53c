package io.mq.client;

import io.mq.client.internal.support.Times;
import java.time.Duration;
import java.util.Optional;

/**
 * A group that {@link Admin#pruneGroups} has selected.
 *
 * @param name the group's name
 * @param idle for how long at least the group has been idle
 * @param keptBecause a reason such as {@code holds_messages}; empty if the group was deleted, or would be
 */
public record IdleGroup(String name, Duration idle, Optional<String> keptBecause) {

    static IdleGroup of(io.mq.proto.IdleGroup proto) {
        return new IdleGroup(
                proto.getConsumerGroup(),
                Times.of(proto.getIdle()),
                Optional.of(proto.getKeptBecause()).filter(reason -> !reason.isEmpty()));
    }
}
