package io.mq.client.internal.producer;

import io.grpc.Status.Code;
import io.mq.batch.Record;
import io.mq.batch.RecordCodec;
import io.mq.client.Durability;
import io.mq.client.MqException;
import io.mq.client.ProducerConfig;
import io.mq.client.Published;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.Unary;
import io.mq.client.internal.support.Backoff;
import io.mq.client.internal.support.DeduplicationId;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.ProtoEnums;
import io.mq.client.internal.support.RecordProtos;
import io.mq.proto.PublishRequest;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionPublish;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends the batches whose messages have deduplication ids, which a stream's frames cannot carry. A single message is a
 * {@code Publish} call, and several are a {@code Transact} call. Each partition has one call at a time, which keeps its
 * order. The ids make retries safe.
 *
 * <p>Confined to the event loop.
 */
final class DeduplicatedSends {
    private final ProducerConfig config;
    private final Connection connection;
    private final BuilderPool builders;
    private final DeliveryReports reports;
    private final Consumer<PartitionSender> onIdle;

    /**
     * What the last {@code Publish} call has confirmed. A transaction has the broker's strongest durability, but can
     * neither demand nor report one, so the first message is sent alone.
     */
    private Optional<Durability> durability = Optional.empty();

    DeduplicatedSends(
            ProducerConfig config,
            Connection connection,
            BuilderPool builders,
            DeliveryReports reports,
            Consumer<PartitionSender> onIdle) {
        this.config = config;
        this.connection = connection;
        this.builders = builders;
        this.reports = reports;
        this.onIdle = onIdle;
    }

    void send(PartitionSender sender, PendingBatch batch) {
        sender.withIds.add(batch);
        sendNext(sender);
    }

    private void sendNext(PartitionSender sender) {
        PendingBatch batch = sender.withIds.peek();
        if (batch == null) {
            onIdle.accept(sender);
        } else if (batch.count() > 1 && durability.isEmpty()) {
            replaceFirst(sender, batch.split(builders));
        } else {
            new Call(sender, batch).attempt();
        }
    }

    private void replaceFirst(PartitionSender sender, List<PendingBatch> parts) {
        PendingBatch whole = sender.withIds.remove();
        for (PendingBatch part : parts.reversed()) {
            part.uncertain = whole.uncertain;
            sender.withIds.addFirst(part);
        }
        sendNext(sender);
    }

    private Published result(int topicId, int partition, long offset, boolean isDuplicate) {
        return new Published(partition, offset, isDuplicate ? Optional.empty() : durability, isDuplicate, topicId);
    }

    /** The duplicate of a scheduled message has no message id. */
    private static int topicIdOf(String messageId) {
        return messageId.isEmpty() ? 0 : Integer.parseInt(messageId.substring(0, messageId.indexOf('-')));
    }

    /** The attempts to store one batch. */
    private final class Call {
        private final PartitionSender sender;
        private final PendingBatch batch;
        private final Backoff backoff = connection.backoff();

        Call(PartitionSender sender, PendingBatch batch) {
            this.sender = sender;
            this.batch = batch;
        }

        /** Returns whether the delivery timeout or a shutdown has already failed the batch. */
        private boolean isAbandoned() {
            return sender.withIds.peek() != batch;
        }

        void attempt() {
            if (isAbandoned()) {
                return;
            }
            boolean wasUncertain = batch.uncertain;
            batch.uncertain = true;
            CompletableFuture<List<Published>> call = batch.count() == 1 ? publish() : transact();
            var _ = call.whenComplete((results, failure) -> connection.loop().later(() -> {
                if (isAbandoned()) {
                    return;
                }
                if (failure == null) {
                    stored(results);
                } else {
                    MqException why = Errors.of(failure);
                    batch.uncertain = wasUncertain || why.isOutcomeUnknown();
                    failed(why);
                }
            }));
        }

        /** Leaves a key's partition to the server, because an idle stream reports added partitions too late. */
        private OptionalInt partitionOf(Record record, int index) {
            return record.key().isPresent() && !batch.isPinned(index)
                    ? OptionalInt.empty()
                    : OptionalInt.of(sender.partition());
        }

        private CompletableFuture<List<Published>> publish() {
            Record record = RecordCodec.decode(batch.records().records().get(0));
            PublishRequest request = ScheduledSends.request(
                    config,
                    record,
                    partitionOf(record, 0),
                    PublishRequest.newBuilder().setDeduplicationId(batch.idAt(0).text()));
            return Unary.callOnLoop(connection, MessageQueueServiceGrpc.getPublishMethod(), request)
                    .thenApply(response -> {
                        durability = ProtoEnums.durability(response.getDurability());
                        return List.of(result(
                                topicIdOf(response.getMessageId()),
                                response.getPartition(),
                                response.getOffset(),
                                response.getDuplicate()));
                    });
        }

        private CompletableFuture<List<Published>> transact() {
            TransactRequest.Builder request = TransactRequest.newBuilder();
            List<ByteBuffer> records = batch.records().records();
            for (int i = 0; i < records.size(); i++) {
                Record record = RecordCodec.decode(records.get(i));
                TransactionPublish.Builder publish = TransactionPublish.newBuilder()
                        .setTopic(config.topic())
                        .setDeduplicationId(batch.idAt(i).text())
                        .addMessages(RecordProtos.toProto(record));
                partitionOf(record, i).ifPresent(publish::setPartition);
                request.addPublishes(publish);
            }
            return Unary.callOnLoop(connection, MessageQueueServiceGrpc.getTransactMethod(), request.build())
                    .thenApply(response -> response.getPublishedList().stream()
                            .map(each -> result(
                                    each.getTopicId(), each.getPartition(), each.getBaseOffset(), each.getDuplicate()))
                            .toList());
        }

        private void stored(List<Published> results) {
            if (results.size() < batch.count()) {
                // The server may omit the positions. A repeat returns them.
                connection.loop().after(backoff.next(), this::attempt);
                return;
            }
            reports.stored(sender.withIds.remove(), results);
            sendNext(sender);
        }

        private void failed(MqException why) {
            // gRPC itself refuses an oversized request, without a reason.
            boolean isInvalid = why.code() == Code.INVALID_ARGUMENT
                    || (why.code() == Code.RESOURCE_EXHAUSTED && why.reason().isEmpty());
            if (isInvalid && batch.count() > 1) {
                replaceFirst(sender, batch.split(builders));
            } else if (isInvalid && batch.isSingleTracedMessage()) {
                replaceFirst(sender, List.of(batch.withoutTraceHeaders(builders)));
            } else if ((why.isRetryable() && !DeduplicationId.isMemoryFull(why)) || why.isOutcomeUnknown()) {
                // A full memory lasts until a window ends, so retries would only hide the cause behind a timeout.
                connection.loop().after(backoff.after(why), this::attempt);
            } else {
                reports.failed(sender.withIds.remove(), batch.uncertain ? why.withUnknownOutcome() : why);
                sendNext(sender);
            }
        }
    }
}
