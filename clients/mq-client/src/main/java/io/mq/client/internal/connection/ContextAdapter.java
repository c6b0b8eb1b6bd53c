package io.mq.client.internal.connection;

import io.mq.shaded.io.grpc.CallOptions;
import io.mq.shaded.io.grpc.Context;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Applies the caller's {@code io.grpc.Context} to a unary call, because the relocated gRPC cannot see that context. For
 * example, a call made by a gRPC service ends when the service's own request is cancelled.
 */
final class ContextAdapter {

    private static final Context.Key<io.grpc.Context> CALLER = Context.key("caller");

    private ContextAdapter() {}

    /**
     * Starts a call with the deadline and cancellation of the current context.
     *
     * @param response completes when the call has ended
     * @param start creates and starts the call with the given options
     */
    static void startCall(CallOptions options, CompletableFuture<?> response, Consumer<CallOptions> start) {
        io.grpc.Context caller = io.grpc.Context.current();
        if (caller.equals(io.grpc.Context.ROOT)) {
            start.accept(options);
            return;
        }
        // The copy needs no closing, because it has neither a timer nor a cancellable parent.
        Context.CancellableContext copy = Context.ROOT.withValue(CALLER, caller).withCancellation();
        io.grpc.Context.CancellationListener listener = cancelled -> {
            io.grpc.Status status = io.grpc.Contexts.statusFromCancelled(cancelled);
            copy.cancel(CredentialsAdapter.relocated(status).asRuntimeException());
            ClientLoop.clearThreadLocals();
        };
        caller.addListener(listener, Runnable::run);
        var _ = response.whenComplete((value, failure) -> caller.removeListener(listener));
        copy.run(() -> start.accept(withEarlierDeadline(options, caller.getDeadline())));
    }

    private static CallOptions withEarlierDeadline(CallOptions options, io.grpc.Deadline deadline) {
        long nanos = deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        return nanos < options.getDeadline().timeRemaining(TimeUnit.NANOSECONDS)
                ? options.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS)
                : options;
    }

    /** Runs a task in the context of the current call's caller, from which call credentials may read a token. */
    static void runAsCaller(Runnable task) {
        io.grpc.Context caller = CALLER.get();
        (caller == null ? io.grpc.Context.ROOT : caller).run(task);
    }
}
