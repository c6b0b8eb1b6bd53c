package io.mq.core.plan;

import java.util.Optional;

/**
 * The result of a destructive action or of its dry run.
 *
 * @param plan present after a dry run
 */
public record Planned<T>(T result, Optional<Plan> plan) {

    public static <T> Planned<T> done(T result) {
        return new Planned<>(result, Optional.empty());
    }

    public static <T> Planned<T> of(T result, Plan plan) {
        return new Planned<>(result, Optional.of(plan));
    }
}
