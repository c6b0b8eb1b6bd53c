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
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The JSON representations for dead and parked messages: summaries and bulk operations. */
public final class DeadLetterJson {
    private DeadLetterJson() {}

    /** @param text the name of a delivery state; null or empty selects dead messages */
    public static DeliveryState state(String text) {
        return EnumNames.find("state", text, new DeliveryState[] {DeliveryState.DEAD, DeliveryState.PARKED})
                .orElse(DeliveryState.DEAD);
    }

    /**
     * Creates a filter on a failure's cause and reason. A null argument matches all messages. An empty cause is an
     * error, so that a script with an unset variable cannot select all messages by accident.
     */
    public static FailureFilter filter(String cause, String reason) {
        return new FailureFilter(
                Optional.ofNullable(cause).map(text -> EnumNames.read("cause", text, Cause.values())),
                Optional.ofNullable(reason));
    }

    @Schema(requiredProperties = {"topic", "group", "dead", "parked", "redrive"})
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
    @Schema(requiredProperties = {"queues", "total"})
    public record DeadLetterQueueList(
            List<DeadLetterQueue> queues,

            @Schema(description = "The number of items on all pages")
            int total,

            String nextPageToken) {}

    @Schema(requiredProperties = {"reason", "count", "firstAt", "lastAt"})
    public record FailureReason(
            @Schema(
                    enumeration = {"rejected", "attempts_exhausted", "lease_expired"},
                    description = "Absent if the consumer parked the messages")
            String cause,

            String reason,
            long count,
            @Schema(format = "date-time") String firstAt,
            @Schema(format = "date-time") String lastAt) {
        static FailureReason of(FailureTally.Row row) {
            return new FailureReason(
                    row.why().cause().map(EnumNames::of).orElse(null),
                    row.why().reason(),
                    row.count(),
                    Instant.ofEpochMilli(row.firstMillis()).toString(),
                    Instant.ofEpochMilli(row.lastMillis()).toString());
        }
    }

    @Schema(requiredProperties = {"reasons", "total", "other"})
    public record FailureReasonList(
            List<FailureReason> reasons,
            long total,

            @Schema(description = "The number of messages that reasons does not cover")
            long other) {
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

    @Schema(additionalProperties = Schema.False.class)
    public record Discard(
            @Schema(
                    enumeration = {"dead", "parked"},
                    description = "Defaults to dead; a message in another state is never discarded")
            String state,

            @Schema(nullable = true, description = "Restricts the operation to these messages, 1 to 1000")
            List<QueueJson.Place> messages,

            @Schema(
                    enumeration = {"rejected", "attempts_exhausted", "lease_expired"},
                    description = "Only messages with this failure cause")
            String cause,

            @Schema(description = "Only messages with exactly this reason; empty for those without one")
            String reason,

            @Schema(minimum = "0", description = "If set, nothing is discarded unless exactly this many messages match")
            @Within(min = 0)
            Integer expected,

            @Schema(description = "Only count the matching messages")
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
