package io.mq.client.internal.connection;

import io.grpc.Context;
import io.mq.client.MqException;
import io.mq.client.internal.support.Backoff;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Waiting;
import io.mq.shaded.io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A unary call that is safe to repeat, and is retried while the server is unavailable or busy. Each attempt sees the
 * values of the caller's gRPC context, but not its cancellation, which would look like a lost response.
 */
public final class IdempotentCall<Q, A> {

    private final Connection connection;
    private final MethodDescriptor<Q, A> method;
    private final Q request;
    private final BooleanSupplier mayRetry;
    private final Backoff backoff;
    private final Context context = Context.current().fork();
    private final CompletableFuture<A> result = new CompletableFuture<>();

    private IdempotentCall(Connection connection, MethodDescriptor<Q, A> method, Q request, BooleanSupplier mayRetry) {
        this.connection = connection;
        this.method = method;
        this.request = request;
        this.mayRetry = mayRetry;
        this.backoff = connection.backoff();
    }

    /** Starts the call. A failure has an unknown outcome if any of the attempts had one. */
    public static <Q, A> CompletableFuture<A> start(
            Connection connection, MethodDescriptor<Q, A> method, Q request, BooleanSupplier mayRetry) {
        IdempotentCall<Q, A> call = new IdempotentCall<>(connection, method, request, mayRetry);
        call.attempt(false);
        return call.result;
    }

    /** Starts the call, and retries it until the client's deadline. */
    public static <Q, A> CompletableFuture<A> start(Connection connection, MethodDescriptor<Q, A> method, Q request) {
        long startNanos = System.nanoTime();
        return start(
                connection,
                method,
                request,
                () -> System.nanoTime() - startNanos < connection.deadline().toNanos());
    }

    /** Makes the call and waits for its response. */
    public static <Q, A> A await(Connection connection, MethodDescriptor<Q, A> method, Q request) {
        // The last attempt may start just before the deadline, and has a deadline of its own.
        return Waiting.on(
                start(connection, method, request), connection.deadline().multipliedBy(2), method.getBareMethodName());
    }

    private void attempt(boolean mayHaveSucceeded) {
        context.run(() -> send(mayHaveSucceeded));
    }

    private void send(boolean mayHaveSucceeded) {
        var _ = Unary.callInternally(connection, method, request, true).whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(response);
                return;
            }
            MqException why = mayHaveSucceeded ? Errors.of(failure).withUnknownOutcome() : Errors.of(failure);
            if (isTransient(why) && !connection.isClosed() && mayRetry.getAsBoolean()) {
                connection.loop().after(backoff.next(), () -> attempt(why.isOutcomeUnknown()));
            } else {
                result.completeExceptionally(why);
            }
        });
    }

    private static boolean isTransient(MqException why) {
        return Errors.isRetryable(why.code())
                && !why.reason().equals("LIMIT_REACHED")
                && !why.reason().equals("QUOTA_EXCEEDED");
    }
}
