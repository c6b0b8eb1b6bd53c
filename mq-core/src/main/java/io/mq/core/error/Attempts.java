package io.mq.core.error;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Tries again, for some seconds, what does no harm when it is done twice. */
public final class Attempts {

    private static final int MAX = 10;
    private static final Duration BETWEEN = Duration.ofMillis(200);

    private Attempts() {}

    /**
     * @param isInVain whether a failure is one after which another attempt may do better
     * @return fails with {@link Reason#NOT_LEADER} where all were in vain
     */
    public static <T> CompletableFuture<T> of(Supplier<CompletableFuture<T>> attempt, Predicate<Throwable> isInVain) {
        return of(
                attempt,
                isInVain,
                last -> BrokerException.notLeading("nothing is agreed upon at the moment; ask again"));
    }

    /** @param verdict makes the failure of all attempts out of the last one's */
    public static <T> CompletableFuture<T> of(
            Supplier<CompletableFuture<T>> attempt, Predicate<Throwable> isInVain, UnaryOperator<Throwable> verdict) {
        return next(attempt, isInVain, verdict, MAX);
    }

    private static <T> CompletableFuture<T> next(
            Supplier<CompletableFuture<T>> attempt,
            Predicate<Throwable> isInVain,
            UnaryOperator<Throwable> verdict,
            int left) {
        return attempt.get().exceptionallyCompose(failure -> {
            if (!isInVain.test(Failures.cause(failure))) {
                return CompletableFuture.failedFuture(failure);
            }
            if (left == 1) {
                return CompletableFuture.failedFuture(verdict.apply(failure));
            }
            Executor later =
                    CompletableFuture.delayedExecutor(BETWEEN.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
            return CompletableFuture.runAsync(() -> {}, later)
                    .thenCompose(waited -> next(attempt, isInVain, verdict, left - 1));
        });
    }
}
