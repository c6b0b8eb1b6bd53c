package io.mq.grpc.publish;

import io.mq.batch.RecordBatch;
import io.mq.core.broker.publish.BatchPublisher.Start;
import io.mq.core.broker.publish.ProducerOpenRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.TopicSetting;
import io.mq.grpc.wire.RecordMessages;
import io.mq.grpc.wire.StatusMapping;
import io.mq.grpc.wire.Times;
import io.mq.proto.Duplicate;
import io.mq.proto.FrameResult;
import io.mq.proto.FrameResults;
import io.mq.proto.PartitionSequence;
import io.mq.proto.PublishBatchResponse;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamReady;
import io.mq.proto.PublishStreamResponse;
import io.mq.proto.Written;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Converts the requests and results of PublishStream and PublishBatch. */
public final class PublishStreamMessages {

    private PublishStreamMessages() {}

    /** @throws BrokerException if {@code after_epoch} is negative, or is set without a producer id */
    static ProducerOpenRequest opening(PublishStreamInit init) {
        if (init.hasAfterEpoch() && (init.getAfterEpoch() < 0 || init.getProducerId() == 0)) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "after_epoch: expected 0 or more, together with a producer_id, found %d; omit it to fence all earlier streams of the producer"
                            .formatted(init.getAfterEpoch()),
                    Map.of("field", "after_epoch"));
        }
        return new ProducerOpenRequest(
                init.getTopic(),
                init.getProducerId(),
                init.hasAfterEpoch() ? OptionalInt.of(init.getAfterEpoch()) : OptionalInt.empty(),
                init.hasShard() ? OptionalInt.of(init.getShard()) : OptionalInt.empty(),
                init.getShardEpochs());
    }

    /** @throws BrokerException if the frame has no batch, or the batch has a producer id and the stream has none */
    public static RecordBatch batch(ReceivedFrame frame, boolean hasProducer) {
        RecordBatch batch = frame.batch();
        if (batch == null) {
            throw BrokerException.of(
                    Reason.INVALID_BATCH,
                    "batch is missing; send one with at least one record",
                    Map.of("field", "batch"));
        }
        if (!hasProducer && batch.producerId() != 0) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "batch.producer_id: expected 0 on a stream that was opened without producer_id, found %s"
                            .formatted(Long.toUnsignedString(batch.producerId())),
                    Map.of("field", "batch"));
        }
        return batch;
    }

    static PublishStreamResponse ready(Start start, int batchBytesMax) {
        PublishStreamReady.Builder ready = PublishStreamReady.newBuilder()
                .setProducerEpoch(start.producer().epoch())
                .setPartitions(start.topic().partitions())
                .setBatchBytesMax(batchBytesMax)
                .setWindowBytes(PublishStream.WINDOW_BYTES);
        start.producer()
                .nextSequences()
                .forEach((partition, next) -> ready.addNextSequences(
                        PartitionSequence.newBuilder().setPartition(partition).setNextSequence(next)));
        if (start.topic().shards() > 1) {
            IntStream.range(0, start.topic().partitions())
                    .map(start.topic()::shardOf)
                    .forEach(ready::addShards);
            ready.addAllUnavailableShards(start.unavailableShards())
                    .setMessageBytesMax(start.messageBytesMax())
                    .setDeduplicationWindow(Times.toProto(TopicSetting.DEDUPLICATION_WINDOW.valueIn(
                            start.topic().config())));
        }
        return PublishStreamResponse.newBuilder().setReady(ready).build();
    }

    static FrameResult result(ReceivedFrame frame, Published published, Throwable failure) {
        FrameResult.Builder result = FrameResult.newBuilder().setFrameId(frame.frameId());
        if (failure != null) {
            result.setPartition(frame.partition().orElse(0)).setFailed(StatusMapping.toFailed(failure));
        } else {
            result.setPartition(published.partition().partition())
                    .setTopicId(published.partition().topicId());
            if (published.isDuplicate()) {
                result.setDuplicate(Duplicate.newBuilder().setBaseOffset(published.offset()));
            } else {
                result.setWritten(Written.newBuilder()
                        .setBaseOffset(published.offset())
                        .setDurability(RecordMessages.toProto(published.durability()))
                        .setAppendTime(published.appendTime().toEpochMilli()));
            }
        }
        return result.build();
    }

    static PublishStreamResponse response(FrameResult result) {
        return PublishStreamResponse.newBuilder().setResult(result).build();
    }

    static PublishStreamResponse response(List<FrameResult> results) {
        return PublishStreamResponse.newBuilder()
                .setResults(FrameResults.newBuilder().addAllResults(results))
                .build();
    }

    public static PublishBatchResponse toProto(Published published) {
        return PublishBatchResponse.newBuilder()
                .setTopicId(published.partition().topicId())
                .setPartition(published.partition().partition())
                .setBaseOffset(published.offset())
                .setTimestamp(Times.toProto(published.appendTime()))
                .setDurability(RecordMessages.toProto(published.durability()))
                .setDuplicate(published.isDuplicate())
                .setScheduleId(published.scheduleId().orElse(""))
                .build();
    }
}
