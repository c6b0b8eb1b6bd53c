package io.mq.grpc.wire;

import io.mq.core.plan.Confirmation;
import io.mq.core.plan.Plan;
import io.mq.core.plan.Planned;
import io.mq.proto.PlanEffect;
import io.mq.proto.PlanResponse;
import java.util.List;
import java.util.Optional;

/** Converts plans. */
public final class PlanMessages {

    private PlanMessages() {}

    /** @param plan empty for none */
    public static Confirmation confirmation(boolean isDryRun, String plan) {
        return new Confirmation(isDryRun, Optional.of(plan).filter(text -> !text.isEmpty()));
    }

    public static PlanResponse toProto(Planned<?> dryRun) {
        Plan plan = dryRun.plan().orElseThrow();
        return PlanResponse.newBuilder()
                .addAllEffects(effects(plan))
                .setPlan(plan.token())
                .build();
    }

    static List<PlanEffect> effects(Plan plan) {
        return plan.effects().stream()
                .map(effect -> PlanEffect.newBuilder()
                        .setKind(effect.kind().toString())
                        .setCount(effect.count())
                        .setText(effect.text())
                        .build())
                .toList();
    }
}
