package io.mq.grpc.flow;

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
import io.mq.grpc.flow.ClientStreams.CallStream;
import io.mq.grpc.transport.EndableCall;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.wire.StatusMapping;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Limits the memory that gRPC uses for request data that no handler has read yet. This includes incomplete requests,
 * and up to one HTTP/2 receive window of data for each paused stream. When half of the budget is in use, the receive
 * windows shrink. When the budget is exceeded, the call with the most buffered bytes fails with RESOURCE_EXHAUSTED.
 *
 * <p>This class must be registered twice: as a tracer factory, to learn when a request has been read, and as an
 * interceptor, to be able to end calls. Thread-safe.
 */
public final class InboundBudget extends ServerStreamTracer.Factory implements ServerInterceptor {

    private static final Context.Key<Tracer> TRACER = Context.key("inbound-bytes");

    /** gRPC precedes each message with a compression flag and a length. */
    private static final int MESSAGE_PREFIX_BYTES = 5;

    /** The size up to which gRPC grows the HTTP/2 window of a stream. */
    private static final int WINDOW_BYTES_MAX = 8 << 20;

    /** A frame of 16 KiB can keep two read buffers of 64 KiB in memory, after other calls have freed their parts. */
    private static final int UNCOPIED_OVERHEAD = 8;

    /** Smaller frames would have a much higher overhead, and are cheap to copy. */
    private static final int SMALL_FRAME_BYTES = 8 << 10;

    /** A call with at most this many buffered bytes is never ended to free memory. */
    private static final int SMALL_BYTES = 16 << 10;

    /**
     * How long to wait after rejecting a call before resetting its stream. gRPC frees the call's partial request only
     * when the error status has been written, which may never happen if the client does not read. The reset frees the
     * request regardless. The wait gives a slow client time to receive the error.
     */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    private final MemoryAccount memory;
    private final EventLoops loops;
    private final OutboundFlowInterceptor outboundFlows;

    /** The calls that have more than {@link #SMALL_BYTES} buffered. */
    private final Set<Tracer> large = ConcurrentHashMap.newKeySet();

    public InboundBudget(MemoryAccount memory, EventLoops loops, OutboundFlowInterceptor outboundFlows) {
        this.memory = memory;
        this.loops = loops;
        this.outboundFlows = outboundFlows;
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
        return new SimpleForwardingServerCallListener<>(next.startCall(endable, headers)) {
            @Override
            public void onHalfClose() {
                // For a method with a single request, the half-close makes gRPC run the handler. Drop the half-close if
                // this budget has rejected the call. Otherwise the request could take effect twice: now, and when the
                // client retries.
                if (!tracer.isSingleRequest || tracer.tryComplete()) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onComplete() {
                // If this budget ended the call, the handler does not know that the call is closed. Report a
                // cancellation, so that the handler releases its resources.
                if (tracer.isEnding) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }

    /** Ends calls, largest first, until memory use is within the budget. */
    private void evictUntilWithinBudget() {
        while (memory.used() > memory.limit()) {
            Optional<Tracer> largest = large.stream().max(Comparator.comparingLong(tracer -> tracer.pending));
            if (largest.isEmpty()) {
                return;
            }
            largest.get().end();
        }
    }

    /** Counts the unread request bytes of one call. */
    private final class Tracer extends ServerStreamTracer implements ClientStreams.Receiver {

        /** The buffered bytes. Written only while holding the lock of {@code this}. */
        private volatile long pending;

        /** Whether the call has been rejected to free memory. Written only while holding the lock of {@code this}. */
        private volatile boolean isEnding;

        /** Whether the call's only request has been passed to the handler. Guarded by {@code this}. */
        private boolean isComplete;

        /** Whether the method takes a single request, which gRPC holds until the client half-closes. */
        private boolean isSingleRequest;

        private EndableCall<?, ?> call;
        private Executor loop;
        private Optional<CallStream> stream = Optional.empty();

        /** Whether gRPC has freed the call's buffers. Confined to the event loop. */
        private boolean isClosed;

        @Override
        public Context filterContext(Context context) {
            return context.withValue(TRACER, this);
        }

        void watch(EndableCall<?, ?> endable, Executor callLoop) {
            isSingleRequest = endable.getMethodDescriptor().getType().clientSendsOneMessage();
            call = endable;
            loop = callLoop;
            stream = outboundFlows.streamOf(endable);
            stream.ifPresent(open -> open.reportDataTo(this));
        }

        @Override
        public boolean wantsSmallWindow() {
            // Never shrink the window of a single-request call. Its request would arrive more slowly, and hold its
            // memory for longer.
            return !isSingleRequest && (memory.isHalfFull() || memory.used() + WINDOW_BYTES_MAX > memory.limit());
        }

        @Override
        public boolean wantsCopy(int bytes) {
            boolean joinsEarlierFrames = pending > bytes;
            return (joinsEarlierFrames && bytes < SMALL_FRAME_BYTES)
                    || memory.used() > memory.limit() / UNCOPIED_OVERHEAD;
        }

        @Override
        public void received(int bytes) {
            add(bytes);
            if (memory.used() > memory.limit()) {
                evictUntilWithinBudget();
            }
        }

        private synchronized void add(long bytes) {
            if (isEnding || isClosed) {
                return;
            }
            if (pending <= SMALL_BYTES && pending + bytes > SMALL_BYTES) {
                large.add(this);
            }
            pending += bytes;
            memory.charge(bytes);
        }

        synchronized boolean tryComplete() {
            release(Long.MAX_VALUE);
            isComplete = !isEnding;
            return isComplete;
        }

        /**
         * Ends the call. Its bytes are released from the budget at once, before gRPC frees them. Otherwise the budget
         * would still appear exceeded, and more calls would be ended than necessary.
         */
        private void end() {
            synchronized (this) {
                if (isComplete) {
                    return;
                }
                isEnding = true;
                release(Long.MAX_VALUE);
            }
            // Close the call in a separate task, because gRPC may be in the middle of reading a request.
            loop.execute(() -> {
                call.end(StatusMapping.toInterruption(call.getMethodDescriptor(), memory.refusal()));
                stream.ifPresent(open -> open.resetAfter(STATUS_TIMEOUT, () -> isClosed));
            });
        }

        @Override
        public void inboundMessageRead(int number, long wireSize, long size) {
            if (!isSingleRequest) {
                release(MESSAGE_PREFIX_BYTES + wireSize);
            }
        }

        @Override
        public void streamClosed(Status status) {
            isClosed = true;
            release(Long.MAX_VALUE);
        }

        private synchronized void release(long bytesMax) {
            long bytes = Math.min(pending, bytesMax);
            if (pending > SMALL_BYTES && pending - bytes <= SMALL_BYTES) {
                large.remove(this);
            }
            pending -= bytes;
            memory.release(bytes);
        }
    }
}
