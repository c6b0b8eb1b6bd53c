package io.mq.client;

import com.google.protobuf.ByteString;
import io.mq.batch.Record;
import io.mq.proto.CancelScheduledRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishRequest;
import io.mq.proto.PublishResponse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A producer's messages for later. Each is a call of its own, since a stream's batches have offsets at once.
 *
 * <p>Safe for use by any thread.
 */
final class ScheduledSends {

    private final ProducerConfig config;
    private final Connection connection;
    private final Set<CompletableFuture<Void>> unanswered = ConcurrentHashMap.newKeySet();

    ScheduledSends(ProducerConfig config, Connection connection) {
        this.config = config;
        this.connection = connection;
    }

    /** @param request says when the message is due */
    PublishRequest request(Message message, PublishRequest.Builder request) {
        Record record = message.record();
        request.setTopic(config.topic())
                .setPayload(ByteString.copyFrom(record.payload().duplicate()));
        record.key().ifPresent(key -> request.setKey(ByteString.copyFrom(key.duplicate())));
        record.headers().forEach(header -> request.putHeaders(header.name(), header.value()));
        message.partition().ifPresent(request::setPartition);
        config.durability().ifPresent(durability -> request.setDurabilityValue(durability.number()));
        return request.build();
    }

    /** @param onAnswer runs before the future completes, in either way */
    CompletableFuture<Scheduled> send(PublishRequest request, Runnable onAnswer) {
        CompletableFuture<PublishResponse> call =
                Unary.call(connection, MessageQueueServiceGrpc.getPublishMethod(), request);
        // A stage of the call, so that a callback can wait for it.
        CompletableFuture<Scheduled> outcome = call.newIncompleteFuture();
        CompletableFuture<Void> told = call.handle((answer, failure) -> {
            onAnswer.run();
            if (failure == null) {
                outcome.complete(Scheduled.of(answer));
            } else {
                outcome.completeExceptionally(failure);
            }
            return null;
        });
        unanswered.add(told);
        CompletableFuture<Void> unused = told.thenRun(() -> unanswered.remove(told));
        return outcome;
    }

    CompletableFuture<Void> cancel(String scheduleId) {
        CancelScheduledRequest request = CancelScheduledRequest.newBuilder()
                .setTopic(config.topic())
                .setScheduleId(scheduleId)
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getCancelScheduledMethod(), request)
                .thenApply(answer -> null);
    }

    /** Completes when all that was sent before has. */
    CompletableFuture<Void> flush() {
        return CompletableFuture.allOf(unanswered.toArray(CompletableFuture[]::new));
    }
}
