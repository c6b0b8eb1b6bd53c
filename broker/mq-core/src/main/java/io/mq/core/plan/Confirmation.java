package io.mq.core.plan;

import io.mq.core.error.BrokerException;
import java.util.Optional;

/**
 * How to run a destructive action.
 *
 * @param isDryRun whether to return the plan without changing anything
 * @param plan the {@linkplain Plan#token token} of the plan that the action must keep to
 */
public record Confirmation(boolean isDryRun, Optional<String> plan) {

    /** Runs the action without a plan. */
    public static final Confirmation NONE = new Confirmation(false, Optional.empty());

    public static final Confirmation DRY_RUN = new Confirmation(true, Optional.empty());

    /** Returns the bound with which the plan was {@linkplain Plan#of created}. */
    public Optional<String> bound() {
        return plan.map(PlanToken::decode).map(PlanToken::bound);
    }

    /** Returns whether the action may run, given its current plan. */
    public boolean covers(Plan current) {
        return plan.map(PlanToken::decode).map(current::isWithin).orElse(true);
    }

    /** Throws {@code PLAN_CHANGED} unless this {@link #covers} the plan. */
    public void require(Plan current) {
        if (!covers(current)) {
            throw refusal(current);
        }
    }

    /** Returns the error that offers the current plan in place of the confirmed one. */
    public BrokerException refusal(Plan current) {
        return successor(current).refusal();
    }

    /** Returns the current plan, changed to accept the traffic that has outdated this confirmation's plan, if any. */
    public Plan successor(Plan current) {
        return plan.map(PlanToken::decode).map(current::acceptingGrowthSince).orElse(current);
    }
}
