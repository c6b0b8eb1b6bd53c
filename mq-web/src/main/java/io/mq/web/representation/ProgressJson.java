package io.mq.web.representation;

import io.mq.core.backlog.BacklogProgress;
import io.mq.core.backlog.Cause;
import io.mq.core.command.queue.RestoreQueueCommand;
import io.mq.core.command.queue.RestoreQueueCommand.State;
import io.mq.core.queue.admin.ProgressTransfer;
import io.mq.web.request.Required;
import io.mq.web.request.Within;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The JSON representations of a queue group's progress, as a backup reads and restores it. */
public final class ProgressJson {
    private ProgressJson() {}

    @Schema(
            requiredProperties = {"offset", "endOffset"},
            additionalProperties = Schema.False.class)
    public record FinishedRange(
            @Required Long offset,
            @Schema(description = "Exclusive") @Required Long endOffset) {}

    @Schema(requiredProperties = "finished")
    public record FinishedRangeList(
            List<FinishedRange> finished,

            @Schema(description = "The offset for the next request; absent on the last page")
            Long nextOffset) {

        public static FinishedRangeList of(BacklogProgress.Finished page) {
            return new FinishedRangeList(
                    page.ranges().stream()
                            .map(range -> new FinishedRange(range.start(), range.end()))
                            .toList(),
                    GroupJson.orNull(page.next()));
        }
    }

    @Schema(
            requiredProperties = {"offset", "state", "time"},
            additionalProperties = Schema.False.class)
    public record FailedMessage(
            @Schema(minimum = "0") @Within(min = 0) @Required
            Long offset,

            @Schema(enumeration = {"delayed", "parked", "dead"}) @Required
            String state,

            @Schema(
                    implementation = String.class,
                    format = "date-time",
                    description = "When the delay ends, or when the message was parked or became dead")
            @Required
            Instant time,

            @Schema(minimum = "0", maximum = "2000000000", description = "The number of failed attempts; defaults to 0")
            @Within(min = 0, max = 2_000_000_000)
            Integer attempts,

            @Schema(
                    enumeration = {"rejected", "attempts_exhausted", "lease_expired", "time_limit"},
                    description = "Required for a dead message")
            String cause,

            @Schema(description = "Truncated to 1000 characters")
            String reason) {

        ProgressTransfer.FailedMessage read() {
            return new ProgressTransfer.FailedMessage(
                    offset,
                    EnumNames.read("state", state, State.values()),
                    Objects.requireNonNullElse(attempts, 0),
                    Optional.ofNullable(cause).map(text -> EnumNames.read("cause", text, Cause.values())),
                    Objects.requireNonNullElse(reason, ""),
                    time);
        }
    }

    @Schema(additionalProperties = Schema.False.class)
    public record RestoreProgress(
            @Schema(description = "Defaults to 0") Integer partition,
            @Schema(description = "At most 1000") List<FailedMessage> failed,

            @Schema(description = "At most 1000 ranges, with 100,000 offsets in all")
            List<FinishedRange> finished) {

        public List<ProgressTransfer.FailedMessage> failedMessages() {
            return failed == null
                    ? List.of()
                    : failed.stream().map(FailedMessage::read).toList();
        }

        public List<RestoreQueueCommand.OffsetRange> finishedRanges() {
            return finished == null
                    ? List.of()
                    : finished.stream()
                            .map(range -> new RestoreQueueCommand.OffsetRange(range.offset, range.endOffset))
                            .toList();
        }
    }
}
