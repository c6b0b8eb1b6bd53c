package io.mq.client.internal.producer;

import io.mq.batch.HeaderLists;
import io.mq.batch.Record;
import io.mq.client.ProducerConfig;
import io.mq.client.Scheduled;
import io.mq.client.internal.connection.CallbackFuture;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.Unary;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Fields;
import io.mq.client.internal.support.ProtoEnums;
import io.mq.client.internal.support.Reasons;
import io.mq.client.internal.support.RecordProtos;
import io.mq.client.internal.tracing.SendSpan;
import io.mq.proto.CancelScheduledRequest;
import io.mq.proto.PublishRequest;
import io.mq.proto.PublishResponse;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends a producer's scheduled messages. Each message is sent in its own unary call, because publish streams do not
 * support delayed delivery.
 *
 * <p>Thread-safe.
 */
public final class ScheduledSends {

    private static final Set<String> SIZE_REASONS = Set.of(Reasons.MESSAGE_TOO_LARGE, Reasons.HEADERS_TOO_LARGE);

    private final ProducerConfig config;
    private final Connection connection;
    private final Set<CompletableFuture<Void>> inFlight = ConcurrentHashMap.newKeySet();

    public ScheduledSends(ProducerConfig config, Connection connection) {
        this.config = config;
        this.connection = connection;
    }

    /**
     * Builds the publish request for a message.
     *
     * @param request a builder in which the delay or the due time is already set
     */
    public PublishRequest request(Record record, OptionalInt partition, PublishRequest.Builder request) {
        return request(config, record, partition, request);
    }

    static PublishRequest request(
            ProducerConfig config, Record record, OptionalInt partition, PublishRequest.Builder request) {
        io.mq.proto.Record content = RecordProtos.toProto(record);
        request.setTopic(config.topic())
                .setPayload(content.getPayload())
                .setNullPayload(content.getNullPayload())
                .putAllHeaders(content.getHeadersMap())
                .addAllHeaderList(content.getHeaderListList());
        if (content.hasKey()) {
            request.setKey(content.getKey());
        }
        record.createTimeMillis().ifPresent(request::setCreateTime);
        partition.ifPresent(request::setPartition);
        config.durability().ifPresent(durability -> request.setDurabilityValue(ProtoEnums.number(durability)));
        return request.build();
    }

    /**
     * Sends the request, without retrying it.
     *
     * @param onResponse runs before the returned future completes, on success and on failure
     */
    public CompletableFuture<Scheduled> send(PublishRequest request, Runnable onResponse) {
        return report(publish(request), onResponse);
    }

    /**
     * Like {@link #send}, but adds the span's context to the request and ends the span. If the server refuses the
     * message for its size, the request is sent once more without the context.
     *
     * @param record the record from which the request was built
     */
    public CompletableFuture<Scheduled> sendTraced(
            PublishRequest request, Record record, SendSpan span, Runnable onResponse) {
        PublishRequest.Builder traced = request.toBuilder();
        traced.putAllHeaders(HeaderLists.textOf(span.addContextTo(record).headers()));
        boolean hasGrown = traced.getHeadersCount() > request.getHeadersCount();
        CompletableFuture<PublishResponse> attempts = publishOnLoop(traced.build())
                .exceptionallyCompose(failure -> {
                    if (!hasGrown || !SIZE_REASONS.contains(Errors.of(failure).reason())) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    span.contextDropped();
                    return publishOnLoop(request);
                });
        // A closed client fails the call immediately, and has no callback threads left.
        CompletableFuture<PublishResponse> call =
                attempts.isDone() ? attempts : connection.callbacks().expose(attempts);
        return report(call, () -> {
            onResponse.run();
            // The call is complete, so the span ends before the application's future completes.
            CompletableFuture<PublishResponse> _ = call.whenComplete((response, failure) -> {
                if (failure == null) {
                    span.stored(response.getPartition(), response.getOffset());
                } else {
                    span.failed(Errors.of(failure));
                }
            });
        });
    }

    private CompletableFuture<PublishResponse> publish(PublishRequest request) {
        return Unary.call(connection, MessageQueueServiceGrpc.getPublishMethod(), request);
    }

    /** The future completes without a callback thread, because all of them may be blocked on the final result. */
    private CompletableFuture<PublishResponse> publishOnLoop(PublishRequest request) {
        CompletableFuture<PublishResponse> call = publish(request);
        if (call instanceof CallbackFuture<PublishResponse> exposed) {
            var _ = exposed.resolved().whenComplete((response, failure) -> exposed.completeIfResolved());
        }
        return call;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // The futures are deliberately compared by identity.
    private CompletableFuture<Scheduled> report(CompletableFuture<PublishResponse> call, Runnable onResponse) {
        // newIncompleteFuture() returns a CallbackFuture, on which a callback can block without deadlocking.
        CompletableFuture<Scheduled> outcome = call.newIncompleteFuture();
        CompletableFuture<Void> reported = call.handle((answer, failure) -> {
            onResponse.run();
            if (failure == null) {
                outcome.complete(toScheduled(answer));
            } else {
                outcome.completeExceptionally(Errors.of(failure));
            }
            return null;
        });
        inFlight.add(reported);
        CompletableFuture<Void> _ = reported.thenRun(() -> inFlight.remove(reported));
        return outcome;
    }

    private static Scheduled toScheduled(PublishResponse response) {
        return new Scheduled(
                response.getPartition(),
                Fields.unlessEmpty(response.getScheduleId()),
                response.getOffset() < 0 ? OptionalLong.empty() : OptionalLong.of(response.getOffset()),
                response.getDuplicate(),
                response.getScheduleId().isEmpty() ? response.getMessageId() : response.getScheduleId());
    }

    public CompletableFuture<Void> cancel(String scheduleId) {
        CancelScheduledRequest request = CancelScheduledRequest.newBuilder()
                .setTopic(config.topic())
                .setScheduleId(scheduleId)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getCancelScheduledMethod(), request)
                .thenApply(answer -> null);
    }

    /** Returns a future that completes when all previously sent requests have completed. */
    public CompletableFuture<Void> flush() {
        return CompletableFuture.allOf(inFlight.toArray(CompletableFuture[]::new));
    }
}
