package io.mq.core.queue;

import io.mq.core.message.Bounds;
import java.util.List;

/**
 * What is to become of the job that hands a group its dead and parked messages again.
 *
 * @param messages of a start; none for all that are dead or parked at this moment
 * @param perSecond of a start, for all partitions together; 0 means 1000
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
            throw Bounds.invalid("action", "must be start where messages or per_second are given");
        }
        Bounds.require("messages", messages.size(), 0, QueueContext.MESSAGES_MAX);
        perSecond = perSecond == 0 ? 1000 : Bounds.require("per_second", perSecond, 1, 100_000);
    }

    public static RedriveRequest of(Action action) {
        return new RedriveRequest(action, List.of(), 0);
    }
}
