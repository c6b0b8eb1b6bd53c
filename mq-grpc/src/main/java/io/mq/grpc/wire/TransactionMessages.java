package io.mq.grpc.wire;

import com.google.protobuf.ByteString;
import io.mq.batch.BatchParser;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.ProtoInput;
import io.mq.batch.RecordBatch;
import io.mq.core.broker.topic.Page;
import io.mq.core.broker.transaction.RequestId;
import io.mq.core.broker.transaction.TransactionDescription;
import io.mq.core.broker.transaction.TransactionReceipt;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.broker.transaction.TransactionState;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Due;
import io.mq.proto.ListTransactionsResponse;
import io.mq.proto.PrepareTransactionRequest;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactResponse;
import io.mq.proto.TransactionAcks;
import io.mq.proto.TransactionId;
import io.mq.proto.TransactionOffset;
import io.mq.proto.TransactionPublish;
import io.mq.proto.TransactionPublished;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Converts the requests and results of transactions between their protobuf form and the broker's types. */
public final class TransactionMessages {

    private TransactionMessages() {}

    public static TransactionRequest request(TransactRequest request) {
        return new TransactionRequest(
                request.hasId() ? Optional.of(id(request.getId())) : Optional.empty(),
                request.getPublishesList().stream()
                        .map(TransactionMessages::publish)
                        .toList(),
                request.getAcksList().stream().map(TransactionMessages::acks).toList(),
                request.getOffsetsList().stream()
                        .map(TransactionMessages::offset)
                        .toList(),
                request.getId().hasCoordinatorShard()
                        ? OptionalInt.of(request.getId().getCoordinatorShard())
                        : OptionalInt.empty());
    }

    public static TransactionRequest request(PrepareTransactionRequest request) {
        TransactRequest.Builder parts = TransactRequest.newBuilder()
                .addAllPublishes(request.getPublishesList())
                .addAllAcks(request.getAcksList());
        if (request.hasId()) {
            parts.setId(request.getId());
        }
        return request(parts.build());
    }

    public static RequestId id(TransactionId id) {
        return new RequestId(id.getTransactorId(), id.getSequence());
    }

    private static TransactionRequest.Publish publish(TransactionPublish publish) {
        return new TransactionRequest.Publish(
                publish.getTopic(),
                publish.hasPartition() ? OptionalInt.of(publish.getPartition()) : OptionalInt.empty(),
                publish.getMessagesList().stream().map(RecordMessages::record).toList(),
                publish.hasBatch() ? Optional.of(batch(publish.getBatch().toByteString())) : Optional.empty(),
                switch (publish.getDueCase()) {
                    case DELIVER_AT -> RecordMessages.due(publish.getDeliverAt());
                    case DELAY -> RecordMessages.due(publish.getDelay());
                    case DUE_NOT_SET -> Due.NOW;
                },
                RecordMessages.deduplicationId(publish.getDeduplicationId()));
    }

    private static RecordBatch batch(ByteString encoded) {
        try {
            return BatchParser.parse(new ProtoInput(encoded.newInput(), encoded.size()));
        } catch (InvalidBatchException | IOException e) {
            throw BrokerException.of(Reason.INVALID_BATCH, e.getMessage(), Map.of("field", "batch"));
        }
    }

    private static TransactionRequest.Acks acks(TransactionAcks acks) {
        return new TransactionRequest.Acks(acks.getTopic(), acks.getConsumerGroup(), acks.getTokensList());
    }

    private static TransactionRequest.Offset offset(TransactionOffset offset) {
        return new TransactionRequest.Offset(
                offset.getTopic(),
                offset.getConsumerGroup(),
                offset.getPartition(),
                offset.getOffset(),
                offset.hasGeneration() ? OptionalLong.of(offset.getGeneration()) : OptionalLong.empty(),
                offset.hasFirstOffset() ? OptionalLong.of(offset.getFirstOffset()) : OptionalLong.empty(),
                offset.getMetadata());
    }

    public static TransactResponse toProto(TransactionReceipt result) {
        TransactResponse.Builder response = TransactResponse.newBuilder()
                .setDuplicate(result.isDuplicate())
                .setTimestamp(Times.toProto(result.time()));
        for (TransactionReceipt.Stored stored : result.stored()) {
            response.addPublished(TransactionPublished.newBuilder()
                    .setIndex(stored.index())
                    .setTopicId(stored.topicId())
                    .setPartition(stored.partition())
                    .setBaseOffset(stored.baseOffset())
                    .setScheduleId(stored.scheduleId().orElse(""))
                    .setDuplicate(stored.isDuplicate()));
        }
        return response.build();
    }

    public static io.mq.proto.TransactionState toProto(TransactionState state) {
        return io.mq.proto.TransactionState.valueOf("TRANSACTION_" + state.name());
    }

    public static ListTransactionsResponse toProto(Page<TransactionDescription> page) {
        ListTransactionsResponse.Builder response =
                ListTransactionsResponse.newBuilder().setNextPageToken(page.nextToken());
        for (TransactionDescription each : page.items()) {
            response.addTransactions(io.mq.proto.TransactionDescription.newBuilder()
                    .setXid(each.xid())
                    .setState(toProto(each.state()))
                    .setOwner(each.owner())
                    .setPreparedAt(Times.toProto(each.preparedAt()))
                    .setMessages(each.messages())
                    .setAcks(each.acks())
                    .setBytes(each.bytes())
                    .addAllTopics(each.topics()));
        }
        return response.build();
    }
}
