package io.mq.grpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.mq.core.memory.MemoryAccount;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Bounds the bytes of requests that have begun to arrive and are not complete: gRPC collects each one whole, and many
 * clients that send large requests slowly would take all memory. Beyond the bound, the call of which most has arrived is
 * ended with RESOURCE_EXHAUSTED; what is complete counts elsewhere.
 *
 * <p>A factory of tracers, which see the bytes, and an interceptor, which knows the call. Safe for use by any thread.
 */
final class InboundBudget extends ServerStreamTracer.Factory implements ServerInterceptor {

    private static final Context.Key<Tracer> TRACER = Context.key("inbound-bytes");

    /** A request that is no larger comes and goes without a trace. */
    private static final int SMALL_BYTES = 16 << 10;

    private final MemoryAccount memory;
    private final EventLoops loops;

    /** Calls of which more than {@link #SMALL_BYTES} have arrived. */
    private final Set<Tracer> large = ConcurrentHashMap.newKeySet();

    InboundBudget(MemoryAccount memory, EventLoops loops) {
        this.memory = memory;
        this.loops = loops;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Tracer();
    }

    @Override
    public <Q, A> Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Tracer tracer = TRACER.get();
        if (tracer == null) {
            return next.startCall(call, headers);
        }
        EndableCall<Q, A> endable = new EndableCall<>(call);
        tracer.watch(endable, loops.current());
        Listener<Q> listener = next.startCall(endable, headers);
        if (!tracer.isSingleRequest) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onHalfClose() {
                // A request that is being refused must not take effect, because its client will send it again.
                if (tracer.tryComplete()) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Ends calls until the others have room, and no more of them. */
    private void makeRoom() {
        while (memory.used() > memory.limit()) {
            Optional<Tracer> largest = large.stream().max(Comparator.comparing(tracer -> tracer.pending));
            if (largest.isEmpty()) {
                return;
            }
            largest.get().end();
        }
    }

    /** What one call has received of a request that is not complete. */
    private final class Tracer extends ServerStreamTracer {

        /** Written while holding the lock of {@code this}. */
        private volatile long pending;

        /** Guarded by {@code this}. */
        private boolean isEnding;

        /** Whether the single request has gone to its handler. Guarded by {@code this}. */
        private boolean isComplete;

        /** Whether gRPC keeps the request until the client says that no other follows. */
        private boolean isSingleRequest;

        private EndableCall<?, ?> call;
        private Executor loop;

        @Override
        public Context filterContext(Context context) {
            return context.withValue(TRACER, this);
        }

        void watch(EndableCall<?, ?> endable, Executor itsLoop) {
            isSingleRequest = endable.getMethodDescriptor().getType().clientSendsOneMessage();
            call = endable;
            loop = itsLoop;
        }

        @Override
        public void inboundWireSize(long bytes) {
            add(bytes);
            if (memory.used() > memory.limit()) {
                makeRoom();
            }
        }

        private synchronized void add(long bytes) {
            if (isEnding) {
                return;
            }
            if (pending <= SMALL_BYTES && pending + bytes > SMALL_BYTES && call != null) {
                large.add(this);
            }
            pending += bytes;
            memory.charge(bytes);
        }

        synchronized boolean tryComplete() {
            settle();
            isComplete = !isEnding;
            return isComplete;
        }

        /** What the call has is as good as given back: counted until then, it would have others ended, too. */
        private void end() {
            synchronized (this) {
                if (isComplete) {
                    return;
                }
                isEnding = true;
                settle();
            }
            // Not from within gRPC's own reading of a request.
            loop.execute(() -> call.end(StatusMapping.toException(memory.refusal())));
        }

        @Override
        public void inboundMessageRead(int number, long wireSize, long size) {
            if (!isSingleRequest) {
                settle();
            }
        }

        @Override
        public void streamClosed(Status status) {
            settle();
        }

        private synchronized void settle() {
            if (pending > SMALL_BYTES) {
                large.remove(this);
            }
            memory.release(pending);
            pending = 0;
        }
    }
}
