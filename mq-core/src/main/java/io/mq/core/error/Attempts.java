package io.mq.core.error;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Retries an idempotent asynchronous operation for a few seconds. */
public final class Attempts {

    private static final int MAX = 10;
    private static final Duration BETWEEN = Duration.ofMillis(200);

    private Attempts() {}

    /**
     * Runs an operation, and retries it after retriable failures.
     *
     * @param isInVain tests whether a failure is retriable
     * @return a future that fails with {@link Reason#NOT_LEADER} if the retries are exhausted
     */
    public static <T> CompletableFuture<T> of(Supplier<CompletableFuture<T>> attempt, Predicate<Throwable> isInVain) {
        return of(
                attempt,
                isInVain,
                last -> BrokerException.notLeading("the cluster cannot commit changes at the moment; retry"));
    }

    /** @param verdict maps the last failure to the error that is reported when the retries are exhausted */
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
