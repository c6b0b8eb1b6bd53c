package io.mq.web.problem;

import io.mq.core.plan.Plan;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** One effect of a plan, in the response to a dry run or in a {@code PLAN_CHANGED} problem. */
@Schema(requiredProperties = {"kind", "count", "text"})
public record PlanEffect(
        @Schema(description = "Such as messages, scheduled, unsettled, dead_letters or repeated; more may be added")
        String kind,

        @Schema(description = "An upper bound where the text says so")
        long count,

        @Schema(description = "A sentence to show as it is") String text) {

    public static List<PlanEffect> allOf(Plan plan) {
        return plan.effects().stream()
                .map(effect -> new PlanEffect(effect.kind().toString(), effect.count(), effect.text()))
                .toList();
    }
}
