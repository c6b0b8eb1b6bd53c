package io.mq.core.broker.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Gatherers;

/** Splits work on a long list, so that each command or request stays small. */
final class Chunks {

    private Chunks() {}

    /** Runs a step for one chunk after the other, and stops at the first failure. */
    static <T> CompletableFuture<Void> inTurn(List<T> all, int sizeMax, Function<List<T>, CompletableFuture<?>> step) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (List<T> chunk : all.stream().gather(Gatherers.windowFixed(sizeMax)).toList()) {
            done = done.thenCompose(before -> step.apply(chunk).thenAccept(result -> {}));
        }
        return done;
    }
}
