package io.mq.core.queue.admin;

import io.mq.core.message.Bounds;
import io.mq.core.queue.context.QueueContext;
import java.util.List;
import java.util.Optional;

/**
 * A request to start, control or inspect a redrive, the job that delivers dead and parked messages again.
 *
 * @param messages for a start, the messages to redrive; empty for all that are currently dead or parked
 * @param perSecond the rate across all partitions; 0 means 1000 for a start, and the previous rate for a resumption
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
        if (action != Action.START && !messages.isEmpty()) {
            throw Bounds.invalid("action", "must be start if messages is set");
        }
        if (action != Action.START && action != Action.RESUME && perSecond != 0) {
            throw Bounds.invalid("action", "must be start or resume if per_second is set");
        }
        Bounds.require("messages", messages.size(), 0, QueueContext.MESSAGES_MAX);
        if (perSecond != 0) {
            Bounds.require("per_second", perSecond, 1, 100_000);
        } else if (action == Action.START) {
            perSecond = 1000;
        }
    }

    /** Returns empty for all messages. */
    Optional<List<MessagePlace>> named() {
        return Optional.of(messages).filter(some -> !some.isEmpty());
    }

    public static RedriveRequest of(Action action) {
        return new RedriveRequest(action, List.of(), 0);
    }
}
