package io.mq.core.queue.admin;

import io.mq.core.message.Bounds;
import io.mq.core.queue.context.QueueContext;
import java.util.List;

/**
 * A request to start, control or inspect a redrive, the job that delivers dead and parked messages again.
 *
 * @param messages for a start, the messages to redrive; empty for all that are currently dead or parked
 * @param perSecond for a start, the rate across all partitions; 0 means 1000
 */
public record RedriveRequest(Action action, List<MessagePlace> messages, int perSecond) {
    public enum Action {
        SHOW,
        START,
        STOP,
        RESUME,
        CANCEL
    }

    public RedriveRequest {
        if (action != Action.START && (!messages.isEmpty() || perSecond != 0)) {
            throw Bounds.invalid("action", "must be start if messages or per_second is set");
        }
        Bounds.require("messages", messages.size(), 0, QueueContext.MESSAGES_MAX);
        perSecond = perSecond == 0 ? 1000 : Bounds.require("per_second", perSecond, 1, 100_000);
    }

    public static RedriveRequest of(Action action) {
        return new RedriveRequest(action, List.of(), 0);
    }
}
