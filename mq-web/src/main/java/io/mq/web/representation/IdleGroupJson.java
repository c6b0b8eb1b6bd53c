package io.mq.web.representation;

import io.mq.core.broker.group.AbsentGroup;
import io.mq.core.broker.group.IdleGroup;
import io.mq.core.plan.Planned;
import io.mq.web.problem.PlanEffect;
import io.mq.web.request.Required;
import java.time.Duration;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The requests and responses about idle groups. */
public final class IdleGroupJson {

    private static final String IDLE = "For how long at least the group has been idle";

    private IdleGroupJson() {}

    @Schema(
            description = "A request to delete idle groups",
            requiredProperties = "idle",
            additionalProperties = Schema.False.class)
    public record PruneGroups(
            @Required
            @Schema(
                    implementation = String.class,
                    description = "For how long a group must have had no member, receive or commit, such as 7d")
            Duration idle,

            @Schema(description = "The text with which a group's name must start")
            String prefix,

            @Schema(description = "Also delete groups that have settings or unsettled messages, or hold messages back")
            Boolean force,

            @Schema(description = PlanJson.DRY_RUN) Boolean dryRun,
            @Schema(description = PlanJson.PLAN) String plan) {}

    @Schema(description = "The matching groups, sorted by name", requiredProperties = "groups")
    public record PrunedGroups(
            List<PrunedGroup> groups,
            @Schema(description = PlanJson.EFFECTS) List<PlanEffect> effects,
            @Schema(description = PlanJson.TOKEN) String plan) {

        public static PrunedGroups of(Planned<List<IdleGroup>> groups) {
            return new PrunedGroups(
                    groups.result().stream()
                            .map(each -> new PrunedGroup(
                                    each.group(), each.idle().toSeconds(), each.isKept() ? each.keptBecause() : null))
                            .toList(),
                    PlanJson.effects(groups.plan()),
                    PlanJson.token(groups.plan()));
        }
    }

    @Schema(requiredProperties = {"group", "idleSeconds"})
    public record PrunedGroup(
            String group,
            @Schema(description = IDLE) long idleSeconds,

            @Schema(
                    description =
                            "Absent if the group was deleted, or would be. Otherwise a reason such as subscription, transaction, holds_messages, unsettled_messages or settings")
            String keptBecause) {}

    @Schema(requiredProperties = {"group", "idleSeconds", "messages"})
    public record HoldingGroup(
            String group,
            @Schema(description = IDLE) long idleSeconds,

            @Schema(description = "The group's lag in the topic")
            long messages) {

        static HoldingGroup of(AbsentGroup absent) {
            return new HoldingGroup(absent.group(), absent.absence().toSeconds(), absent.messages());
        }
    }
}
