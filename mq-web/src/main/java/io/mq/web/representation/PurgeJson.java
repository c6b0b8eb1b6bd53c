package io.mq.web.representation;

import io.mq.core.backlog.Loss;
import io.mq.core.delivery.StartPosition;
import io.mq.core.plan.Planned;
import io.mq.core.queue.maintenance.Purged;
import io.mq.web.problem.PlanEffect;
import io.mq.web.request.Field;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The requests and the result of purges. A trim has its own request, so that a missing position cannot purge a topic. */
public final class PurgeJson {

    private static final String PARTITION = "Defaults to all partitions";
    private static final String PLAN = "The plan of a dry run; messages published after that dry run are kept";

    private PurgeJson() {}

    public static OptionalInt partition(Integer partition) {
        return partition == null ? OptionalInt.empty() : OptionalInt.of(partition);
    }

    @Schema(description = "A request to delete all messages of a topic", additionalProperties = Schema.False.class)
    public record PurgeTopic(
            @Schema(description = PARTITION) Integer partition,
            @Schema(description = PlanJson.DRY_RUN) Boolean dryRun,
            @Schema(description = PLAN) String plan) {}

    @Schema(
            description = "A request to delete a topic's oldest messages; requires either beforeOffset or beforeTime",
            additionalProperties = Schema.False.class)
    public record TrimTopic(
            @Schema(description = PARTITION) Integer partition,

            @Schema(description = "The first offset to keep; requires partition if the topic has several")
            Long beforeOffset,

            @Schema(
                    implementation = String.class,
                    format = "date-time",
                    description = "Keep the messages appended at or after this time")
            Instant beforeTime,

            @Schema(description = PlanJson.DRY_RUN) Boolean dryRun,
            @Schema(description = PLAN) String plan) {

        public StartPosition position() {
            if ((beforeOffset == null) == (beforeTime == null)) {
                throw Field.invalid("beforeOffset", "or beforeTime is required, but only one of them");
            }
            return beforeTime == null ? new StartPosition.AtOffset(beforeOffset) : new StartPosition.AtTime(beforeTime);
        }
    }

    @Schema(
            description = "A request to drop a queue group's unsettled messages",
            additionalProperties = Schema.False.class)
    public record PurgeGroup(
            @Schema(description = "Defaults to all of the group's topics that the caller may see")
            String topic,

            @Schema(description = PlanJson.DRY_RUN) Boolean dryRun,
            @Schema(description = PLAN) String plan) {}

    @Schema(
            description = "What a purge removed, or would remove",
            requiredProperties = {"messages", "bytes", "partitions", "groups", "hiddenGroups", "scheduled", "plan"})
    public record PurgeResult(
            @Schema(description = "The messages removed from the topic, or from the purged group")
            long messages,

            @Schema(description = "The size of the segments that are freed, whether local or tiered")
            long bytes,

            List<PurgedPartition> partitions,

            @Schema(description = "The groups that lose messages, with the largest loss first")
            List<PurgedGroup> groups,

            @Schema(description = "Further groups that lose messages, but that the caller may not see")
            int hiddenGroups,

            @Schema(description = "The scheduled messages in these partitions, which are kept")
            long scheduled,

            @Schema(description = "Send this with the same request to remove only what the dry run covered")
            String plan,

            @Schema(description = "What the purge does") List<PlanEffect> effects) {

        public static PurgeResult of(Planned<Purged> planned) {
            Purged purged = planned.result();
            return new PurgeResult(
                    purged.messages(),
                    purged.bytes(),
                    purged.partitions().stream().map(PurgedPartition::of).toList(),
                    purged.groups().stream().map(PurgedGroup::of).toList(),
                    purged.hiddenGroups(),
                    purged.scheduled(),
                    PlanJson.token(planned.plan()),
                    PlanJson.effects(planned.plan()));
        }
    }

    @Schema(requiredProperties = {"topic", "partition", "beforeOffset", "messages", "remaining"})
    public record PurgedPartition(
            String topic,
            int partition,

            @Schema(description = "The first offset that is kept")
            long beforeOffset,

            long messages,

            @Schema(description = "The messages from beforeOffset on")
            long remaining) {

        static PurgedPartition of(Purged.Partition purged) {
            return new PurgedPartition(
                    purged.topic().name(),
                    purged.id().partition(),
                    purged.before(),
                    purged.messages(),
                    purged.remaining());
        }
    }

    @Schema(requiredProperties = {"group", "unread", "leased", "delayed", "parked", "dead"})
    public record PurgedGroup(
            String group,

            @Schema(
                    description =
                            "Not committed or settled, including leased, delayed and parked; an upper bound if the group has a filter")
            long unread,

            @Schema(description = "Held by a worker or a prepared transaction")
            long leased,

            long delayed,
            long parked,

            @Schema(description = "Dead messages that can no longer be redriven")
            long dead) {

        static PurgedGroup of(Purged.Group group) {
            Loss loss = group.loss();
            return new PurgedGroup(
                    group.name(), loss.unread(), loss.leased(), loss.delayed(), loss.parked(), loss.dead());
        }
    }
}
