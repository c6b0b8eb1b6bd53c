package io.mq.grpc.service;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.mq.core.broker.RefusalCheck;
import io.mq.core.error.BrokerException;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.wire.StatusMapping;
import java.util.concurrent.Executor;

/**
 * Passes the error that ends a call through the {@link RefusalCheck}. A status that is relayed from another node has no
 * cause, and is not checked again.
 */
public record RefusalInterceptor(RefusalCheck refusals, EventLoops loops) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(refusals.mayBeBehind() ? new CheckedCall<>(call, loops.currentOrNext()) : call, headers);
    }

    private final class CheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final Executor loop;

        /** Whether the handler has closed the call, although the status may not have been sent yet. */
        private volatile boolean isClosing;

        CheckedCall(ServerCall<Q, A> call, Executor loop) {
            super(call);
            this.loop = loop;
        }

        @Override
        public void request(int messages) {
            if (!isClosing) {
                super.request(messages);
            }
        }

        @Override
        public boolean isReady() {
            return !isClosing && super.isReady();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (isClosing) {
                return;
            }
            if (status.getCause() instanceof BrokerException refusal && refusals.isInDoubt(refusal)) {
                isClosing = true;
                var _ = refusals.confirm(refusal)
                        .thenAcceptAsync(error -> StatusMapping.close(delegate(), error), loop);
            } else {
                super.close(status, trailers);
            }
        }
    }
}
