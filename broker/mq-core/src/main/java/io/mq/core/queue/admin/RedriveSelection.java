package io.mq.core.queue.admin;

import io.mq.core.backlog.RedriveProgress;
import io.mq.core.message.DeliveryState;
import java.util.List;

/**
 * Narrows the start of a redrive to the messages that match, or only counts them.
 *
 * @param states dead, parked or both
 */
public record RedriveSelection(
        RedriveRequest start, List<DeliveryState> states, FailureFilter filter, boolean isDryRun) {

    /** @param job the group's latest redrive, which is an earlier one after a dry run or if nothing matched */
    public record Result(int matched, RedriveProgress job) {}
}
