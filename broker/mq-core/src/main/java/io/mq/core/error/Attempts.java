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
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private Attempts() {}

    /**
     * Runs an operation, and retries it after retriable failures.
     *
     * @param isRetriable tests whether a failure is retriable
     * @return a future that fails with {@link Reason#NOT_LEADER} if the retries are exhausted
     */
    public static <T> CompletableFuture<T> of(
            Supplier<CompletableFuture<T>> attempt, Predicate<Throwable> isRetriable) {
        return of(
                attempt,
                isRetriable,
                last -> BrokerException.notLeading("the cluster cannot commit changes at the moment; retry"));
    }

    /**
     * Runs an operation with retries, and lets the caller choose the error that is reported if all attempts fail.
     *
     * @param finalError maps the last failure to the error that is reported when the retries are exhausted
     */
    public static <T> CompletableFuture<T> of(
            Supplier<CompletableFuture<T>> attempt,
            Predicate<Throwable> isRetriable,
            UnaryOperator<Throwable> finalError) {
        return next(attempt, isRetriable, finalError, MAX);
    }

    private static <T> CompletableFuture<T> next(
            Supplier<CompletableFuture<T>> attempt,
            Predicate<Throwable> isRetriable,
            UnaryOperator<Throwable> finalError,
            int left) {
        return attempt.get().exceptionallyCompose(failure -> {
            if (!isRetriable.test(Failures.cause(failure))) {
                return CompletableFuture.failedFuture(failure);
            }
            if (left == 1) {
                return CompletableFuture.failedFuture(finalError.apply(failure));
            }
            Executor later =
                    CompletableFuture.delayedExecutor(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
            return CompletableFuture.runAsync(() -> {}, later)
                    .thenCompose(waited -> next(attempt, isRetriable, finalError, left - 1));
        });
    }
}
