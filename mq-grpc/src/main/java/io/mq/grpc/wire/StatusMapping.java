package io.mq.grpc.wire;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.BadRequest;
import com.google.rpc.BadRequest.FieldViolation;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Kind;
import io.mq.core.error.Reason;
import io.mq.proto.Failed;
import io.mq.proto.MessageQueueServiceGrpc;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Maps broker errors to and from gRPC statuses. No other class does this mapping. A status has the broker error as its
 * cause, which interceptors see and gRPC does not send.
 */
public final class StatusMapping {

    /** The {@link ErrorInfo} domain, which identifies the error reasons as mq's. */
    static final String DOMAIN = "mq";

    private static final Logger LOG = System.getLogger(StatusMapping.class.getName());

    /** In base64 and beside the message, such a value still fits the 8 KiB of trailers that gRPC clients accept. */
    private static final int METADATA_VALUE_BYTES_MAX = 3 << 10;

    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cc}");

    private StatusMapping() {}

    /** Closes a call with the status for the given error. For calls that have no {@code StreamObserver}. */
    public static void close(ServerCall<?, ?> call, Throwable reason) {
        if (Failures.cause(reason) instanceof BrokerException refusal) {
            // Build the status directly. Creating a gRPC exception would capture a deep stack trace for each rejection.
            Metadata trailers = new Metadata();
            call.close(toGrpc(refusal, trailers), trailers);
            return;
        }
        StatusRuntimeException status = toException(reason);
        // gRPC writes the status into the trailers, and one error may end calls on several event loops at once.
        Metadata trailers = new Metadata();
        Optional.ofNullable(status.getTrailers()).ifPresent(trailers::merge);
        call.close(status.getStatus(), trailers);
    }

    public static StatusRuntimeException toException(Throwable failure) {
        Throwable cause = Failures.cause(failure);
        if (cause instanceof StatusRuntimeException status) {
            return status;
        }
        Metadata trailers = new Metadata();
        return toGrpc(refusal(cause), trailers).asRuntimeException(trailers);
    }

    /** Returns the error's status, and adds its details to the trailers. */
    private static io.grpc.Status toGrpc(BrokerException refusal, Metadata trailers) {
        Status details = toStatus(refusal);
        trailers.put(DETAILS, details.toByteArray());
        return io.grpc.Status.fromCodeValue(details.getCode())
                .withDescription(details.getMessage())
                .withCause(refusal);
    }

    /**
     * Returns the error for ending a call whose handler may be running a request. On a TransactStream, an mq reason would
     * tell the client that this request has not taken effect, so that call ends as if its connection had broken.
     */
    public static StatusRuntimeException toInterruption(MethodDescriptor<?, ?> method, Throwable failure) {
        StatusRuntimeException reason = toException(failure);
        if (!method.getFullMethodName()
                .equals(MessageQueueServiceGrpc.getTransactStreamMethod().getFullMethodName())) {
            return reason;
        }
        return io.grpc.Status.UNAVAILABLE
                .withDescription("the stream was ended, and the outcome of its unanswered requests is unknown: "
                        + reason.getStatus().getDescription())
                .asRuntimeException(new Metadata());
    }

    /** Converts an error to a {@link Failed} message, which reports one failed operation without ending the call. */
    public static Failed toFailed(Throwable failure) {
        BrokerException refusal = refusal(Failures.cause(failure));
        Failed.Builder failed = Failed.newBuilder()
                .setCode(codeOf(refusal.reason().kind()).value())
                .setReason(refusal.reason().name())
                .setMessage(printableMessage(refusal))
                .setRetryable(isRetryable(refusal.reason()));
        refusal.retryAfter().ifPresent(delay -> failed.setRetryAfter(Times.toProto(delay)));
        return failed.build();
    }

    /**
     * Returns whether a retry may succeed. A sequence gap is retryable, because the batch will be accepted once the
     * producer's earlier batches are stored.
     */
    private static boolean isRetryable(Reason reason) {
        return switch (reason.kind()) {
            case RESOURCE_EXHAUSTED, UNAVAILABLE, OUTCOME_UNKNOWN -> true;
            default -> reason == Reason.SEQUENCE_GAP;
        };
    }

    /**
     * Returns whether the trailers contain error details. If they do, the status came from an mq node rather than from
     * gRPC itself.
     */
    public static boolean hasDetails(Metadata trailers) {
        return StatusProto.fromStatusAndTrailers(io.grpc.Status.UNAVAILABLE, trailers)
                        .getDetailsCount()
                > 0;
    }

    /**
     * Converts another node's error status back to a broker error. Returns empty if gRPC itself generated the status,
     * or if this node does not know the reason.
     */
    public static Optional<BrokerException> fromStatus(Throwable failure) {
        Status status = StatusProto.fromThrowable(failure);
        if (status == null) {
            return Optional.empty();
        }
        return detail(status, ErrorInfo.class)
                .flatMap(info -> Arrays.stream(Reason.values())
                        .filter(reason -> reason.name().equals(info.getReason()))
                        .findAny()
                        .map(reason -> BrokerException.of(reason, status.getMessage(), info.getMetadataMap())))
                .map(refusal -> detail(status, RetryInfo.class)
                        .map(RetryInfo::getRetryDelay)
                        .map(delay -> refusal.retryAfter(Duration.ofSeconds(delay.getSeconds(), delay.getNanos())))
                        .orElse(refusal));
    }

    private static <T extends Message> Optional<T> detail(Status status, Class<T> type) {
        Optional<Any> packed = status.getDetailsList().stream()
                .filter(detail -> detail.is(type))
                .findFirst();
        try {
            return packed.isPresent() ? Optional.of(packed.get().unpack(type)) : Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    private static BrokerException refusal(Throwable cause) {
        if (cause instanceof BrokerException refused) {
            return refused;
        }
        LOG.log(Level.ERROR, "A call failed with an unexpected error", cause);
        return BrokerException.of(Reason.INTERNAL, "internal error: " + cause);
    }

    private static Status toStatus(BrokerException e) {
        String message = printableMessage(e);
        Map<String, String> metadata = new HashMap<>(e.metadata());
        metadata.values().removeIf(value -> value.getBytes(StandardCharsets.UTF_8).length > METADATA_VALUE_BYTES_MAX);
        Status.Builder status = Status.newBuilder()
                .setCode(codeOf(e.reason().kind()).value())
                .setMessage(message)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(e.reason().name())
                        .setDomain(DOMAIN)
                        .putAllMetadata(metadata)
                        .build()));
        String field = e.metadata().get("field");
        if (field != null) {
            status.addDetails(Any.pack(BadRequest.newBuilder()
                    .addFieldViolations(FieldViolation.newBuilder()
                            .setField(field)
                            .setReason(e.reason().name())
                            .setDescription(message))
                    .build()));
        }
        e.retryAfter()
                .ifPresent(delay -> status.addDetails(Any.pack(RetryInfo.newBuilder()
                        .setRetryDelay(Times.toProto(delay))
                        .build())));
        return status.build();
    }

    /** Errors quote the client's input, and clients write them to terminals and logs. */
    private static String printableMessage(BrokerException e) {
        return CONTROL_CHARACTER
                .matcher(e.getMessage())
                .replaceAll(
                        control -> "\\\\x%02x".formatted((int) control.group().charAt(0)));
    }

    private static Code codeOf(Kind kind) {
        return switch (kind) {
            case NOT_FOUND -> Code.NOT_FOUND;
            case ALREADY_EXISTS -> Code.ALREADY_EXISTS;
            case INVALID_ARGUMENT -> Code.INVALID_ARGUMENT;
            case OUT_OF_RANGE -> Code.OUT_OF_RANGE;
            case FAILED_PRECONDITION -> Code.FAILED_PRECONDITION;
            case ABORTED -> Code.ABORTED;
            case RESOURCE_EXHAUSTED -> Code.RESOURCE_EXHAUSTED;
            case UNAVAILABLE -> Code.UNAVAILABLE;
            // gRPC has no code for an unknown outcome. DEADLINE_EXCEEDED is the closest, because it also means that the
            // request may or may not have taken effect.
            case OUTCOME_UNKNOWN -> Code.DEADLINE_EXCEEDED;
            case DATA_LOSS -> Code.DATA_LOSS;
            case UNAUTHENTICATED -> Code.UNAUTHENTICATED;
            case PERMISSION_DENIED -> Code.PERMISSION_DENIED;
            case INTERNAL -> Code.INTERNAL;
        };
    }
}
