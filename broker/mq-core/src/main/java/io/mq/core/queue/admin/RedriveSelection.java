package io.mq.core.queue.admin;

import io.mq.core.backlog.RedriveProgress;
import io.mq.core.message.DeliveryState;
import java.util.List;
import java.util.Optional;

/**
 * Narrows the start of a redrive to the messages that match, or only counts them.
 *
 * @param states dead, parked or both
 * @param expected if present, nothing is redriven unless exactly this many messages match
 */
public record RedriveSelection(
        RedriveRequest start,
        List<DeliveryState> states,
        FailureFilter filter,
        Optional<Integer> expected,
        boolean isDryRun) {

    public RedriveSelection(RedriveRequest start, List<DeliveryState> states, FailureFilter filter, boolean isDryRun) {
        this(start, states, filter, Optional.empty(), isDryRun);
    }

    /**
     * @param job the group's latest redrive, which is an earlier one after a dry run, if nothing matched, or if the
     *     messages have returned immediately
     * @param isImmediate whether the messages return at once, instead of joining an unfinished redrive
     */
    public record Result(int matched, RedriveProgress job, boolean isImmediate) {}
}
