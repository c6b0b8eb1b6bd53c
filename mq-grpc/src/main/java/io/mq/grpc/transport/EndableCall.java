package io.mq.grpc.transport;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** A call that can be closed without involving its handler. Later sends and closes by the handler are ignored. */
public final class EndableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    /** Guarded by {@code this}. */
    private boolean hasEnded;

    public EndableCall(ServerCall<Q, A> call) {
        super(call);
    }

    public synchronized void end(StatusRuntimeException reason) {
        if (!hasEnded) {
            hasEnded = true;
            super.close(reason.getStatus(), reason.getTrailers());
        }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!hasEnded) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (!hasEnded) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!hasEnded) {
            hasEnded = true;
            super.close(status, trailers);
        }
    }
}
