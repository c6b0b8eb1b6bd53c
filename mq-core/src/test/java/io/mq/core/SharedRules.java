package io.mq.core;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;

/** Architecture rules that hold in several modules. */
public final class SharedRules {

    public static final ArchRule NOTHING_RUNS_ON_THE_COMMON_POOL = noClasses()
            .should()
            .callMethodWhere(describe("the common pool runs the task", SharedRules::usesCommonPool))
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(ForkJoinPool.class)
            .because("Ratis needs the common pool for every append of a follower");

    private SharedRules() {}

    private static boolean usesCommonPool(JavaMethodCall call) {
        boolean isAsynchronous = call.getTargetOwner().isAssignableTo(CompletionStage.class)
                && call.getName().matches(".*Async|delayedExecutor");
        boolean hasExecutor =
                call.getTarget().getRawParameterTypes().stream().anyMatch(type -> type.isAssignableTo(Executor.class));
        return (isAsynchronous && !hasExecutor)
                || Set.of("parallel", "parallelStream").contains(call.getName());
    }
}
