package io.mq.core.session;

import io.mq.core.error.BrokerException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Tracks long polls, which are unary calls that wait for messages. A permission can be revoked during the wait, so each
 * call is authorized again.
 *
 * <p>Thread-safe and non-blocking.
 */
final class WaitingCalls {

    /** The permission check of each pending call, keyed by the future of its response. */
    @SuppressWarnings("UndefinedEquals") // A future is an identity.
    private final Map<CompletableFuture<?>, Runnable> checks = new ConcurrentHashMap<>();

    /**
     * Wraps a pending call so that its result is delivered only if {@code check} still passes by then. Cancelling or
     * failing the returned future also fails {@code call}.
     *
     * @param check throws a {@link BrokerException} if the caller is no longer authorized
     * @param discard receives a result that is not delivered to the caller
     */
    @SuppressWarnings("CollectionUndefinedEquality") // Futures are deliberately compared by identity.
    <T> CompletableFuture<T> guard(CompletableFuture<T> call, Runnable check, Consumer<T> discard) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        checks.put(answer, check);
        var _ = answer.whenComplete((result, failure) -> {
            checks.remove(answer);
            if (failure != null) {
                call.completeExceptionally(failure);
            }
        });
        var _ = call.whenComplete((result, failure) -> {
            if (failure != null) {
                answer.completeExceptionally(failure);
                return;
            }
            failIfRevoked(answer, check);
            if (!answer.complete(result)) {
                discard.accept(result);
            }
        });
        return answer;
    }

    /** Fails the calls whose permission has been revoked. */
    void endRevoked() {
        checks.forEach(WaitingCalls::failIfRevoked);
    }

    private static void failIfRevoked(CompletableFuture<?> answer, Runnable check) {
        try {
            check.run();
        } catch (BrokerException e) {
            answer.completeExceptionally(e);
        }
    }
}
