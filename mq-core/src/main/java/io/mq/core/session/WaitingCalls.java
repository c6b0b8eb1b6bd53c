package io.mq.core.session;

import io.mq.core.error.BrokerException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Single calls that wait for messages. A permission can be revoked during the wait, so each call is checked again.
 *
 * <p>Safe for use by any thread; nothing here waits.
 */
final class WaitingCalls {

    /** The permission check of each unanswered call, by its answer. */
    private final Map<CompletableFuture<?>, Runnable> checks = new ConcurrentHashMap<>();

    /**
     * Returns the call's result if the check still passes when it arrives. If the returned future is cancelled or fails, so does the call.
     *
     * @param check throws a {@link BrokerException} if the caller may not have the result
     * @param discard receives a result that the caller does not get
     */
    <T> CompletableFuture<T> guard(CompletableFuture<T> call, Runnable check, Consumer<T> discard) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        checks.put(answer, check);
        var whenAnswered = answer.whenComplete((result, failure) -> {
            checks.remove(answer);
            if (failure != null) {
                call.completeExceptionally(failure);
            }
        });
        var whenDone = call.whenComplete((result, failure) -> {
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

    /** Fails the calls whose permission is gone. */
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
