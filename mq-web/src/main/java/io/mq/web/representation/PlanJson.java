package io.mq.web.representation;

import io.mq.core.plan.Confirmation;
import io.mq.core.plan.Plan;
import io.mq.web.problem.PlanEffect;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The members that the requests and results of all destructive actions share. */
public final class PlanJson {

    static final String DRY_RUN = "Report the effects and a plan without changing anything";
    static final String PLAN = "The plan of a dry run; the request is refused if it would now do more than that plan";
    static final String EFFECTS = "After a dry run, what the request would do; empty if nothing is lost or repeated";
    static final String TOKEN = "After a dry run, the value that confirms its effects in the same request";

    private PlanJson() {}

    public static Confirmation confirmation(Boolean dryRun, String plan) {
        return new Confirmation(Boolean.TRUE.equals(dryRun), Optional.ofNullable(plan));
    }

    /** Returns null without a plan. */
    public static List<PlanEffect> effects(Optional<Plan> plan) {
        return plan.map(PlanEffect::allOf).orElse(null);
    }

    /** Returns null without a plan. */
    public static String token(Optional<Plan> plan) {
        return plan.map(Plan::token).orElse(null);
    }

    @Schema(requiredProperties = {"effects", "plan"})
    public record DryRun(
            @Schema(description = EFFECTS) List<PlanEffect> effects,
            @Schema(description = TOKEN) String plan) {

        public static DryRun of(Plan plan) {
            return new DryRun(PlanEffect.allOf(plan), plan.token());
        }
    }
}
