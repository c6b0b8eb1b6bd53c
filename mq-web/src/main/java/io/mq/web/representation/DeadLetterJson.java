package io.mq.web.representation;

import io.mq.core.backlog.Cause;
import io.mq.core.message.DeliveryState;
import io.mq.core.queue.DiscardRequest;
import io.mq.core.queue.FailureFilter;
import io.mq.core.queue.FailureTally;
import io.mq.core.queue.QueueStatistics;
import io.mq.web.request.Within;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The JSON representations of summaries of dead and parked messages, and of bulk operations on them. */
public final class DeadLetterJson {
    private DeadLetterJson() {}

    /** @param text null or empty means dead */
    public static DeliveryState state(String text) {
        return EnumNames.find("state", text, new DeliveryState[] {DeliveryState.DEAD, DeliveryState.PARKED})
                .orElse(DeliveryState.DEAD);
    }

    /**
     * Either argument may be null. An empty cause is rejected, so that an unset script variable cannot select all
     * messages.
     */
    public static FailureFilter filter(String cause, String reason) {
        return new FailureFilter(
                Optional.ofNullable(cause).map(text -> EnumNames.read("cause", text, Cause.values())),
                Optional.ofNullable(reason));
    }

    public record DeadLetterQueue(String topic, String group, long dead, long parked, QueueJson.RedriveJob redrive) {
        public static DeadLetterQueue of(String group, QueueStatistics queue) {
            return new DeadLetterQueue(
                    queue.topic(),
                    group,
                    queue.count(DeliveryState.DEAD),
                    queue.count(DeliveryState.PARKED),
                    QueueJson.RedriveJob.of(queue.redrive()));
        }
    }

    /** @param nextPageToken absent on the last page */
    public record DeadLetterQueueList(List<DeadLetterQueue> queues, int total, String nextPageToken) {}

    public record FailureReason(String cause, String reason, long count, String firstAt, String lastAt) {
        static FailureReason of(FailureTally.Row row) {
            return new FailureReason(
                    row.why().cause().map(EnumNames::of).orElse(null),
                    row.why().reason(),
                    row.count(),
                    Instant.ofEpochMilli(row.firstMillis()).toString(),
                    Instant.ofEpochMilli(row.lastMillis()).toString());
        }
    }

    /** @param other the number of messages that {@code reasons} does not cover */
    public record FailureReasonList(List<FailureReason> reasons, long total, long other) {
        public static FailureReasonList of(FailureTally tally) {
            List<FailureReason> rows =
                    tally.rows().stream().map(FailureReason::of).toList();
            return new FailureReasonList(
                    rows,
                    tally.total(),
                    tally.total()
                            - rows.stream().mapToLong(FailureReason::count).sum());
        }
    }

    /** @param expected if set, nothing is discarded unless exactly this many messages match */
    public record Discard(
            String state,
            List<QueueJson.Place> messages,
            String cause,
            String reason,
            @Within(min = 0) Integer expected,
            Boolean dryRun) {

        public DiscardRequest toRequest() {
            return new DiscardRequest(
                    DeadLetterJson.state(state),
                    filter(cause, reason),
                    Optional.ofNullable(messages).map(QueueJson.Place::read),
                    Optional.ofNullable(expected),
                    Boolean.TRUE.equals(dryRun));
        }
    }
}
