package io.mq.grpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;

/**
 * Wraps methods so that a malformed request is rejected as a client error. By default, gRPC would return UNKNOWN and
 * log the parse failure as a server bug.
 */
public final class RequestParsing {

    private RequestParsing() {}

    /** A placeholder for a request that could not be parsed. */
    private record Unreadable(StatusRuntimeException refusal) {}

    /** Wraps every method of the service. */
    public static ServerServiceDefinition of(ServerServiceDefinition service) {
        return RawMethods.each(service, RequestParsing::of);
    }

    public static <Q, A> ServerMethodDefinition<Object, A> of(ServerMethodDefinition<Q, A> method) {
        MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                descriptor.toBuilder(new Reader(descriptor), descriptor.getResponseMarshaller())
                        .build(),
                (call, headers) -> start(method, call, headers));
    }

    @SuppressWarnings("unchecked") // The cast is safe, because no handler depends on its ServerCall's request type.
    private static <Q, A> Listener<Object> start(
            ServerMethodDefinition<Q, A> method, ServerCall<Object, A> call, Metadata headers) {
        return new Requests<>(
                call, method.getServerCallHandler().startCall((ServerCall<Q, A>) (ServerCall<?, A>) call, headers));
    }

    private record Reader(MethodDescriptor<?, ?> method) implements Marshaller<Object> {

        @Override
        public InputStream stream(Object request) {
            throw new UnsupportedOperationException("a server only reads requests");
        }

        @Override
        public Object parse(InputStream received) {
            InputStream stream = received;
            try {
                if (method.getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller) {
                    stream = checked((Message) marshaller.getMessagePrototype(), received);
                    // Mark the start, so that notUtf8() can reread the request if parsing fails. Protobuf's own error
                    // does not say which field has invalid UTF-8.
                    stream.mark(Integer.MAX_VALUE);
                }
                return method.parseRequest(stream);
            } catch (IOException e) {
                return new Unreadable(parseError(new InvalidProtocolBufferException(e), stream));
            } catch (BrokerException e) {
                return new Unreadable(StatusMapping.toException(e));
            } catch (StatusRuntimeException e) {
                return new Unreadable(
                        e.getCause() instanceof InvalidProtocolBufferException why ? parseError(why, stream) : e);
            }
        }

        private static InputStream checked(Message prototype, InputStream received) throws IOException {
            InputStream request = RawBytes.ofKnownLength(received);
            if (request.available() > RequestElements.UNCOUNTED_BYTES_MAX) {
                request = request.markSupported() ? request : RawBytes.buffered(request);
                RequestElements.requireWithinLimit(prototype.getDescriptorForType(), request);
            }
            return request;
        }

        private StatusRuntimeException parseError(InvalidProtocolBufferException why, InputStream stream) {
            Optional<String> text = notUtf8(stream);
            return StatusMapping.toException(BrokerException.of(
                    Reason.INVALID_FIELD,
                    text.map(field -> field + " is not UTF-8")
                            .orElseGet(() -> "the request of %s cannot be read: %s"
                                    .formatted(method.getFullMethodName(), why.getMessage())),
                    Map.of("field", text.orElse("request"))));
        }

        /** Returns the string field with invalid UTF-8, or empty if there is none or the stream cannot be reread. */
        private Optional<String> notUtf8(InputStream stream) {
            if (!stream.markSupported()
                    || !(method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)) {
                return Optional.empty();
            }
            try {
                stream.reset();
                return TextFields.notUtf8(schema.getMethodDescriptor().getInputType(), ByteString.readFrom(stream));
            } catch (IOException e) {
                return Optional.empty();
            }
        }
    }

    /** Passes requests to the handler. A malformed request closes the call, and the handler sees a cancellation. */
    private static final class Requests<Q> extends Listener<Object> {

        private final ServerCall<?, ?> call;
        private final Listener<Q> handler;
        private boolean hasEnded;

        Requests(ServerCall<?, ?> call, Listener<Q> handler) {
            this.call = call;
            this.handler = handler;
        }

        @Override
        @SuppressWarnings("unchecked")
        public void onMessage(Object request) {
            if (hasEnded) {
                return;
            }
            if (request instanceof Unreadable unreadable) {
                hasEnded = true;
                StatusMapping.close(call, unreadable.refusal());
                handler.onCancel();
                return;
            }
            handler.onMessage((Q) request);
        }

        @Override
        public void onHalfClose() {
            if (!hasEnded) {
                handler.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            if (!hasEnded) {
                handler.onCancel();
            }
        }

        @Override
        public void onComplete() {
            if (!hasEnded) {
                handler.onComplete();
            }
        }

        @Override
        public void onReady() {
            if (!hasEnded) {
                handler.onReady();
            }
        }
    }
}
