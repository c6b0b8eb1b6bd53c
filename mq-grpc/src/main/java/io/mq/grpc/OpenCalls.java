package io.mq.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.mq.core.memory.MemoryAccount;
import io.mq.proto.MessageQueueServiceGrpc;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Charges each open call to the connections' memory share, since the limits on connections and on calls per connection
 * multiply to ten million. Calls that wait for messages stop at three quarters of the share, so that producers and
 * operators still get through.
 *
 * <p>A factory of tracers, which see a call's end and what it sends, and an interceptor, which can refuse it.
 */
final class OpenCalls extends ServerStreamTracer.Factory implements ServerInterceptor {

    /** Measured on the heap, for a unary call. */
    static final int CALL_BYTES = 2560;

    private static final Context.Key<Tracer> TRACER = Context.key("open-call");

    private static final Set<String> WAITING = Set.of(
            MessageQueueServiceGrpc.getSubscribeMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getConsumeMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getJoinMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getFetchMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getReceiveMethod().getFullMethodName());

    private final MemoryAccount memory;

    OpenCalls(MemoryAccount memory) {
        this.memory = memory;
    }

    /** Tells how many bytes the call on this thread has written, to the thread that writes them. */
    static LongSupplier sentBytesOfCurrentCall() {
        Tracer tracer = TRACER.get();
        return () -> tracer.sentBytes;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Tracer();
    }

    @Override
    public <Q, A> Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!memory.tryAcquire(CALL_BYTES, limit(call.getMethodDescriptor()))) {
            StatusMapping.close(call, StatusMapping.toException(memory.refusal()));
            return new Listener<>() {};
        }
        TRACER.get().isCharged = true;
        return next.startCall(call, headers);
    }

    private long limit(MethodDescriptor<?, ?> method) {
        return WAITING.contains(method.getFullMethodName()) ? memory.limit() / 4 * 3 : memory.limit();
    }

    private final class Tracer extends ServerStreamTracer {

        private volatile boolean isCharged;
        private long sentBytes;

        @Override
        public Context filterContext(Context context) {
            return context.withValue(TRACER, this);
        }

        @Override
        public void outboundWireSize(long bytes) {
            sentBytes += bytes;
        }

        @Override
        public void streamClosed(Status status) {
            if (isCharged) {
                memory.release(CALL_BYTES);
            }
        }
    }
}
