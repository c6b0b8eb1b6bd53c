package io.mq.grpc.publish;

import io.grpc.Context;
import io.grpc.Detachable;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.MemoryAccount.Reservation;
import io.mq.core.memory.MemoryBudget;
import io.mq.core.memory.Share;
import io.mq.grpc.transport.EventLoops;
import io.mq.grpc.wire.RawBytes;
import io.mq.grpc.wire.RawMethods;
import io.mq.grpc.wire.StatusMapping;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Queues large publishes and transactions until the journal has memory for them. Without this queue, a node with a
 * small heap would reject publishes as soon as three 8 MiB messages arrive together. Like publish streams, these calls
 * may use half of the journal's memory budget.
 *
 * <p>A waiting request uses no heap: it stays unparsed in direct memory, charged to {@link Share#GRPC_REQUESTS}.
 * Requests that were decompressed or read for routing skip the queue, because they are already on the heap.
 */
public final class LargePublishes {

    private static final int SMALL_BYTES = 64 << 10;

    private static final Set<String> METHODS = Set.of(
            MessageQueueServiceGrpc.getPublishMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getTransactMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPrepareTransactionMethod().getFullMethodName(),
            MessageQueueServiceGrpc.getPublishBatchMethod().getFullMethodName());

    /**
     * Limits the total bytes of large publishes in progress, like a semaphore. It is separate from the journal's memory
     * account for two reasons. The journal already charges each publish to that account, so the bytes would count
     * twice. Also, small commands would have to queue behind large publishes.
     */
    private final MemoryAccount inProgress;

    private final MemoryAccount requests;
    private final EventLoops loops;

    public LargePublishes(MemoryBudget memory, EventLoops loops) {
        this.inProgress = new MemoryAccount(Share.JOURNAL, memory.limits().of(Share.JOURNAL) / 2);
        this.requests = memory.account(Share.GRPC_REQUESTS);
        this.loops = loops;
    }

    public ServerServiceDefinition in(ServerServiceDefinition service) {
        return RawMethods.each(
                service,
                method -> METHODS.contains(method.getMethodDescriptor().getFullMethodName())
                        ? withQueueing(method)
                        : method);
    }

    @SuppressWarnings("unchecked") // The handler receives only requests that its own marshaller has parsed.
    private <A> ServerMethodDefinition<Object, A> withQueueing(ServerMethodDefinition<?, A> typed) {
        ServerMethodDefinition<Object, A> method = (ServerMethodDefinition<Object, A>) typed;
        MethodDescriptor<Object, A> descriptor = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                descriptor.toBuilder(new Reader(descriptor), descriptor.getResponseMarshaller())
                        .build(),
                (call, headers) -> new Call<>(call, descriptor).start(method, headers));
    }

    /** A large request whose buffers were detached from gRPC. It must be closed to free them. */
    private record Unparsed(InputStream stream, int bytes) {

        void close() {
            try {
                stream.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private record Reader(MethodDescriptor<Object, ?> method) implements Marshaller<Object> {

        @Override
        public InputStream stream(Object request) {
            return method.streamRequest(request);
        }

        @Override
        public Object parse(InputStream stream) {
            if (stream instanceof Detachable buffers && RawBytes.length(stream) > SMALL_BYTES) {
                InputStream detached = buffers.detach();
                return new Unparsed(detached, RawBytes.length(detached));
            }
            return method.parseRequest(stream);
        }
    }

    /**
     * A publish call that holds back a large request until memory is reserved for it. Confined to the call's event
     * loop, except for {@link #close}.
     */
    private final class Call<A> extends SimpleForwardingServerCall<Object, A> {

        private final MethodDescriptor<Object, A> parser;

        /** A large request that has arrived but has not been parsed yet, or null. */
        private Unparsed held;

        private int chargedBytes;
        private volatile Reservation reservation;

        Call(ServerCall<Object, A> call, MethodDescriptor<Object, A> parser) {
            super(call);
            this.parser = parser;
        }

        Listener<Object> start(ServerMethodDefinition<Object, A> method, Metadata headers) {
            Listener<Object> handler = method.getServerCallHandler().startCall(this, headers);
            return new SimpleForwardingServerCallListener<>(handler) {
                @Override
                public void onMessage(Object request) {
                    // If a request is already held, the client has sent two requests on a unary call. Pass the held
                    // request to the handler, so that the handler sees both and rejects the call.
                    parseHeld(handler);
                    if (request instanceof Unparsed large) {
                        held = large;
                    } else {
                        handler.onMessage(request);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (held == null) {
                        handler.onHalfClose();
                    } else {
                        awaitMemory(handler);
                    }
                }

                @Override
                public void onCancel() {
                    releaseReservation();
                    dropHeld();
                    handler.onCancel();
                }

                @Override
                public void onComplete() {
                    releaseReservation();
                    dropHeld();
                    handler.onComplete();
                }
            };
        }

        private void awaitMemory(Listener<Object> handler) {
            reservation = inProgress.reserve(held.bytes);
            if (reservation.isGranted()) {
                publish(handler);
                return;
            }
            // {@link InboundBudget} has just released this request's bytes, but the request stays in memory while it
            // waits. Charge the bytes again, so that new requests are rejected if too many are waiting.
            chargedBytes = held.bytes;
            requests.charge(chargedBytes);
            Executor loop = loops.current();
            Runnable publishing = Context.current().wrap(() -> publish(handler));
            var _ = reservation.granted(loop).thenRunAsync(publishing, loop);
        }

        private void publish(Listener<Object> handler) {
            if (held == null) {
                // The call ended while it waited.
                return;
            }
            try {
                parseHeld(handler);
                handler.onHalfClose();
            } catch (RuntimeException e) {
                // Close the call explicitly. After a wait for memory, this method runs in a separate task, where gRPC
                // cannot catch the exception.
                StatusMapping.close(this, e);
            }
        }

        private void parseHeld(Listener<Object> handler) {
            if (held != null) {
                Object request;
                try {
                    request = parser.parseRequest(held.stream);
                } finally {
                    dropHeld();
                }
                handler.onMessage(request);
            }
        }

        private void dropHeld() {
            if (held != null) {
                held.close();
                held = null;
                requests.release(chargedBytes);
                chargedBytes = 0;
            }
        }

        /**
         * Releases the reservation before writing the response, so that a client that does not read cannot block
         * others.
         */
        @Override
        public void close(Status status, Metadata trailers) {
            releaseReservation();
            super.close(status, trailers);
        }

        private void releaseReservation() {
            Reservation current = reservation;
            if (current != null) {
                current.close();
            }
        }
    }
}
