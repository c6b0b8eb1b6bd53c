package io.mq.core.queue;

import io.mq.core.message.Bounds;
import io.mq.core.message.DeliveryState;
import java.util.List;
import java.util.Optional;

/**
 * Which messages a queue is to give up.
 *
 * @param state dead or parked
 * @param messages only among these; empty for all
 * @param expected how many must match, or nothing is done
 */
public record DiscardRequest(
        DeliveryState state,
        FailureFilter filter,
        Optional<List<MessagePlace>> messages,
        Optional<Integer> expected,
        boolean isDryRun) {

    public DiscardRequest {
        messages.ifPresent(named -> Bounds.require("messages", named.size(), 1, QueueContext.MESSAGES_MAX));
    }
}
