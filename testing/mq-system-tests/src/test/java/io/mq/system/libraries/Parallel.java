package io.mq.system.libraries;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.assertj.core.api.ThrowingConsumer;

/** Runs the trials of a scenario at the same time, because they mostly wait. */
final class Parallel {

    private Parallel() {}

    /** @param describe returns the logs that are added to a trial's failure */
    static <T> void run(List<T> trials, Function<T, String> describe, ThrowingConsumer<T> steps) {
        CompletableFuture.allOf(trials.stream()
                        .map(trial -> CompletableFuture.runAsync(
                                        () -> steps.accept(trial), task -> new Thread(task, "trial").start())
                                .exceptionally(failure -> {
                                    throw new AssertionError(
                                            describe.apply(trial) + failure.getCause(), failure.getCause());
                                }))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
