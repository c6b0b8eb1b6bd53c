package io.mq.core.queue.admin;

import io.mq.core.message.Bounds;
import io.mq.core.message.DeliveryState;
import io.mq.core.queue.context.QueueContext;
import java.util.List;
import java.util.Optional;

/**
 * A request to discard dead or parked messages from a queue.
 *
 * @param state dead or parked
 * @param messages restricts the request to these messages; empty for no restriction
 * @param expected if present, nothing is discarded unless exactly this many messages match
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
