package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatEnd;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.mq.core.error.Reason;
import io.mq.grpc.publish.InFlightFrameLimit;
import io.mq.grpc.publish.PublishStream;
import io.mq.proto.AlterTopicRequest;
import io.mq.proto.Durability;
import io.mq.proto.FrameResult;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.PublishFrame;
import io.mq.proto.PublishStreamInit;
import io.mq.proto.PublishStreamReady;
import io.mq.proto.PublishStreamRequest;
import io.mq.proto.PublishStreamResponse;
import io.mq.proto.RecordBatch;
import io.mq.proto.TopicConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PublishStreamTest {

    private static final long PRODUCER = 0xFEDC_BA98_7654_3210L;

    private static final int SMALL_WINDOW_BYTES = 64 << 10;

    /** The smallest size of a result on the wire, including gRPC's five-byte message prefix. */
    private static final int RESULT_BYTES_MIN = 22;

    private static final int RESULTS_UNREAD_MAX =
            (SMALL_WINDOW_BYTES + PublishStream.READY_BYTES) / RESULT_BYTES_MIN + InFlightFrameLimit.MAX;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    @BeforeEach
    void createTopic() {
        server.createTopic("t", 2);
    }

    private PublishStreamClient open() {
        return PublishStreamClient.open(server.calls());
    }

    private List<String> stored(int partition, int count) {
        return server.subscribe(
                        Requests.reader("t").toBuilder().setPartition(partition).build())
                .awaitTexts(count);
    }

    @Test
    void framesAreStoredInOrderAndAcknowledgedWithOffsets() throws Exception {
        PublishStreamClient frames = open();
        PublishStreamReady ready = frames.init("t", 0);
        assertThat(ready.getPartitions()).isEqualTo(2);
        assertThat(ready.getProducerEpoch()).isZero();
        assertThat(ready.getWindowBytes()).isPositive();
        assertThat(ready.getBatchBytesMax()).isGreaterThanOrEqualTo(1 << 20);

        frames.send(1, ProducedBatches.of("a", "b"));
        frames.send(1, ProducedBatches.of("c"));
        frames.send(0, ProducedBatches.of("d"));

        assertWritten(frames.nextResult(), 1, 1, 0);
        assertWritten(frames.nextResult(), 2, 1, 2);
        assertWritten(frames.nextResult(), 3, 0, 0);
        assertThat(stored(1, 3)).containsExactly("a", "b", "c");
        frames.complete();
        frames.awaitEnd();
    }

    private static void assertWritten(FrameResult result, long frame, int partition, long offset) {
        assertThat(result.getFrameId()).isEqualTo(frame);
        assertThat(result.getPartition()).isEqualTo(partition);
        assertThat(result.hasWritten()).as("whether %s was written", result).isTrue();
        assertThat(result.getWritten().getBaseOffset()).isEqualTo(offset);
        assertThat(result.getWritten().getDurability()).isEqualTo(Durability.FSYNCED);
    }

    @Test
    void halfClosedStreamCompletesAfterAllResults() throws Exception {
        PublishStreamClient frames = open();
        frames.init("t", 0);
        for (int i = 0; i < 100; i++) {
            frames.send(0, ProducedBatches.of("m" + i));
        }
        frames.complete();
        frames.awaitEnd();
        for (int i = 0; i < 100; i++) {
            assertThat(frames.nextResult().hasWritten()).isTrue();
        }
    }

    @Test
    void gatherResultsCombinesResultsInOneResponse() throws Exception {
        int count = 2_000;
        PublishStreamClient frames = open();
        frames.init(PublishStreamInit.newBuilder().setTopic("t").setGatherResults(true));
        for (int i = 0; i < count; i++) {
            frames.send(0, ProducedBatches.of("m" + i));
        }

        List<FrameResult> results = new ArrayList<>();
        int responses = 0;
        for (; results.size() < count; responses++) {
            PublishStreamResponse response = frames.next();
            results.addAll(
                    response.hasResults() ? response.getResults().getResultsList() : List.of(response.getResult()));
        }

        assertThat(responses).isLessThan(count);
        assertThat(results).hasSize(count);
        for (int i = 0; i < count; i++) {
            assertWritten(results.get(i), i + 1, 0, i);
        }
    }

    @Test
    void retriedBatchIsReportedAsDuplicateWithOriginalOffset() throws Exception {
        PublishStreamClient frames = open();
        int epoch = frames.init("t", PRODUCER).getProducerEpoch();
        frames.publish(0, ProducedBatches.idempotent(PRODUCER, epoch, 0, "a", "b"));
        frames.publish(0, ProducedBatches.idempotent(PRODUCER, epoch, 2, "c"));

        FrameResult again = frames.publish(0, ProducedBatches.idempotent(PRODUCER, epoch, 0, "a", "b"));

        assertThat(again.hasDuplicate()).isTrue();
        assertThat(again.getDuplicate().getBaseOffset()).isZero();
        frames.publish(0, ProducedBatches.idempotent(PRODUCER, epoch, 3, "d"));
        assertThat(stored(0, 4)).containsExactly("a", "b", "c", "d");
    }

    @Test
    void idempotentProducerResumesAfterServerRestart() throws Exception {
        PublishStreamClient before = open();
        int epoch = before.init("t", PRODUCER).getProducerEpoch();
        before.publish(1, ProducedBatches.idempotent(PRODUCER, epoch, 0, "a", "b"));
        server.stop();
        server.start();

        PublishStreamClient frames = open();
        PublishStreamReady ready = frames.init("t", PRODUCER);
        assertThat(ready.getProducerEpoch()).isEqualTo(epoch + 1);
        assertThat(ready.getNextSequencesList()).hasSize(1);
        assertThat(ready.getNextSequences(0).getPartition()).isEqualTo(1);
        assertThat(ready.getNextSequences(0).getNextSequence()).isEqualTo(2);
        FrameResult again = frames.publish(1, ProducedBatches.idempotent(PRODUCER, epoch + 1, 0, "a", "b"));
        assertThat(again.getDuplicate().getBaseOffset()).isZero();
        assertThat(frames.publish(1, ProducedBatches.idempotent(PRODUCER, epoch + 1, 2, "c"))
                        .getWritten()
                        .getBaseOffset())
                .isEqualTo(2);
    }

    @Test
    void newerStreamOfAProducerFencesTheOlder() throws Exception {
        PublishStreamClient older = open();
        int epoch = older.init("t", PRODUCER).getProducerEpoch();
        open().init("t", PRODUCER);

        FrameResult result = older.publish(0, ProducedBatches.idempotent(PRODUCER, epoch, 0, "a"));

        assertThat(result.getFailed().getReason()).isEqualTo(Reason.PRODUCER_FENCED.name());
        assertThat(result.getFailed().getCode()).isEqualTo(Code.ABORTED.value());
        assertThat(result.getFailed().getRetryable()).isFalse();
    }

    @Test
    void sequenceGapFailsOnlyItsFrameAndIsRetryable() throws Exception {
        PublishStreamClient frames = open();
        int epoch = frames.init("t", PRODUCER).getProducerEpoch();
        FrameResult gap = frames.publish(0, ProducedBatches.idempotent(PRODUCER, epoch, 1, "b"));
        assertThat(gap.getFailed().getReason()).isEqualTo(Reason.SEQUENCE_GAP.name());
        assertThat(gap.getFailed().getRetryable()).isTrue();
        assertThat(frames.publish(0, ProducedBatches.idempotent(PRODUCER, epoch, 0, "a"))
                        .hasWritten())
                .isTrue();
        assertThat(frames.publish(0, ProducedBatches.idempotent(PRODUCER, epoch, 1, "b"))
                        .hasWritten())
                .isTrue();
    }

    @Test
    void invalidFrameIsRejectedWithoutEndingStream() throws Exception {
        PublishStreamClient frames = open();
        frames.init("t", 0);
        RecordBatch good = ProducedBatches.of("a");
        for (RecordBatch bad : List.of(
                good.toBuilder().setCount(2).build(),
                good.toBuilder().setRecordsCrc(1).build(),
                good.toBuilder().setMagic(7).build(),
                good.toBuilder().setUncompressedSize(Integer.MAX_VALUE).build(),
                good.toBuilder().setAttributes(7).build(),
                good.toBuilder().setRecords(ByteString.EMPTY).build(),
                RecordBatch.getDefaultInstance(),
                ProducedBatches.withChecksum(1, 2, ByteString.copyFromUtf8("a bomb"), Integer.MAX_VALUE)
                        .build(),
                ProducedBatches.withChecksum(1, 0, ByteString.copyFromUtf8("no records"), 10)
                        .build())) {
            FrameResult result = frames.publish(0, bad);
            assertThat(result.getFailed().getReason()).as("%s", bad).isEqualTo(Reason.INVALID_BATCH.name());
            assertThat(result.getFailed().getCode()).isEqualTo(Code.INVALID_ARGUMENT.value());
            assertThat(result.getFailed().getMessage()).contains("batch");
        }
        assertThat(frames.publish(7, good).getFailed().getReason()).isEqualTo(Reason.PARTITION_NOT_FOUND.name());
        FrameResult replicated = replicated(frames, good);
        assertThat(replicated.getFailed().getReason()).isEqualTo(Reason.DURABILITY_NOT_AVAILABLE.name());
        assertThat(frames.publish(0, good).getWritten().getBaseOffset()).isZero();
    }

    @Test
    void validationRejectsCorruptCompressedFrameWithoutEndingStream() throws Exception {
        PublishStreamClient frames = open();
        int epoch = frames.init("t", PRODUCER).getProducerEpoch();
        RecordBatch damaged = withSequence(ProducedBatches.notCompressed(), epoch, 0);
        RecordBatch good = withSequence(ProducedBatches.compressed("a", "b"), epoch, 0);
        // The stream is already open. The new setting applies from the next frame.
        var _ = server.queue()
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName("t")
                        .setConfig(TopicConfig.newBuilder().setValidateCompressed(true))
                        .build());

        FrameResult result = frames.publish(0, damaged);

        assertThat(result.getFailed().getCode()).isEqualTo(Code.INVALID_ARGUMENT.value());
        assertThat(result.getFailed().getReason()).isEqualTo(Reason.INVALID_BATCH.name());
        assertThat(result.getFailed().getRetryable()).isFalse();
        assertThat(result.getFailed().getMessage()).contains("batch.records cannot be decompressed from ZSTD", "'t'");
        // The rejected batch did not use up its sequence number.
        assertThat(frames.publish(0, good).getWritten().getBaseOffset()).isZero();
        assertThat(stored(0, 2)).containsExactly("a", "b");
    }

    private static RecordBatch withSequence(RecordBatch batch, int epoch, int sequence) {
        return batch.toBuilder()
                .setProducerId(PRODUCER)
                .setProducerEpoch(epoch)
                .setBaseSequence(sequence)
                .build();
    }

    private static FrameResult replicated(PublishStreamClient frames, RecordBatch batch) throws InterruptedException {
        frames.send(PublishStreamRequest.newBuilder()
                .setFrame(PublishFrame.newBuilder().setBatch(batch).setDurability(Durability.REPLICATED))
                .build());
        return frames.nextResult();
    }

    @Test
    void rejectsIdempotentBatchOnStreamWithoutProducerId() throws Exception {
        PublishStreamClient frames = open();
        frames.init("t", 0);
        FrameResult result = frames.publish(0, ProducedBatches.idempotent(PRODUCER, 1, 0, "a"));
        assertThat(result.getFailed().getReason()).isEqualTo(Reason.INVALID_FIELD.name());
    }

    private PublishStreamClient openAfterEpoch(long producerId, int epoch) {
        PublishStreamClient frames = open();
        frames.send(PublishStreamRequest.newBuilder()
                .setInit(PublishStreamInit.newBuilder()
                        .setTopic("t")
                        .setProducerId(producerId)
                        .setAfterEpoch(epoch))
                .build());
        return frames;
    }

    @Test
    void afterEpochMustMatchCurrentProducerEpoch() throws Exception {
        assertThat(openAfterEpoch(PRODUCER, 0).next().getReady().getProducerEpoch())
                .isEqualTo(1);
        assertThatEnd(openAfterEpoch(PRODUCER, 0).awaitFailure())
                .hasCode(Code.ABORTED)
                .hasReason(Reason.PRODUCER_FENCED)
                .hasMetadata("epoch", "1");
        assertThat(openAfterEpoch(PRODUCER, 1).next().getReady().getProducerEpoch())
                .isEqualTo(2);
        for (PublishStreamClient nonsense : List.of(openAfterEpoch(PRODUCER, -1), openAfterEpoch(0, 1))) {
            assertThatEnd(nonsense.awaitFailure())
                    .hasCode(Code.INVALID_ARGUMENT)
                    .hasReason(Reason.INVALID_FIELD)
                    .hasMetadata("field", "after_epoch");
        }
    }

    @Test
    void streamMustBeginWithExactlyOneValidInit() throws Exception {
        PublishStreamClient without = open();
        without.send(0, ProducedBatches.of("a"));
        assertThatEnd(without.awaitFailure()).hasCode(Code.INVALID_ARGUMENT).hasReason(Reason.INVALID_FIELD);

        PublishStreamClient unknown = open();
        unknown.send(init("nope"));
        assertThatEnd(unknown.awaitFailure()).hasCode(Code.NOT_FOUND).hasReason(Reason.TOPIC_NOT_FOUND);

        PublishStreamClient twice = open();
        twice.init("t", 0);
        twice.send(init("t"));
        assertThatEnd(twice.awaitFailure()).hasCode(Code.INVALID_ARGUMENT);

        PublishStreamClient empty = open();
        empty.send(PublishStreamRequest.getDefaultInstance());
        assertThatEnd(empty.awaitFailure()).hasCode(Code.INVALID_ARGUMENT).hasReason(Reason.INVALID_BATCH);
    }

    private static PublishStreamRequest init(String topic) {
        return PublishStreamRequest.newBuilder()
                .setInit(io.mq.proto.PublishStreamInit.newBuilder().setTopic(topic))
                .build();
    }

    @Test
    void framesFailAfterTopicIsDeleted() throws Exception {
        PublishStreamClient frames = open();
        frames.init("t", 0);
        var _ = server.queue()
                .deleteTopic(
                        io.mq.proto.DeleteTopicRequest.newBuilder().setName("t").build());
        assertThat(frames.publish(0, ProducedBatches.of("a")).getFailed().getReason())
                .isEqualTo(Reason.TOPIC_NOT_FOUND.name());
    }

    @Test
    void serverStopsReadingAtInFlightByteLimit() throws Exception {
        PublishStreamClient frames = open();
        String payload = "x".repeat(500_000);
        List<RecordBatch> sent = new ArrayList<>();
        frames.init("t", 0);
        server.disk().holdFsyncs();
        for (int i = 0; i < 60; i++) {
            RecordBatch batch = ProducedBatches.of(payload);
            sent.add(batch);
            frames.send(0, batch);
        }
        // The client has sent 30 MB, and buffers the part that the server does not read.
        await().until(() -> !frames.call().isReady());
        assertThat(frames.hasResults()).isFalse();
        server.disk().releaseFsyncs();
        for (int i = 0; i < sent.size(); i++) {
            assertThat(frames.nextResult().getWritten().getBaseOffset()).isEqualTo(i);
        }
    }

    @Test
    @Tag("slow")
    void serverStopsReadingAtInFlightFrameLimit() throws Exception {
        PublishStreamClient frames = open();
        frames.init("t", 0);
        server.disk().holdFsyncs();
        int count = PublishStream.WINDOW_BYTES / 250;
        for (int i = 0; i < count; i++) {
            frames.send(0, ProducedBatches.of("m"));
        }
        // These frames all fit in the stream's byte limit, so only the limit on the number of frames can be blocking
        // the client.
        await().during(Duration.ofMillis(500)).until(() -> !frames.call().isReady());
        server.disk().releaseFsyncs();
        for (int i = 0; i < count; i++) {
            assertThat(frames.nextResult().getWritten().getBaseOffset()).isEqualTo(i);
        }
    }

    @Test
    @Tag("slow")
    void serverStopsReadingWhileClientDoesNotReadResults() throws Exception {
        PublishStreamClient frames = PublishStreamClient.openWithoutReading(MessageQueueServiceGrpc.newStub(
                server.newChannel(channel -> channel.flowControlWindow(SMALL_WINDOW_BYTES))));
        frames.init("t", 0);
        for (int i = 0; i < 20_000; i++) {
            frames.send(0, ProducedBatches.of("m"));
        }
        await().until(() -> end() > 0);
        assertThat(settledEnd()).as("frames stored").isLessThan(RESULTS_UNREAD_MAX);
        assertThat(server.publish("t", "others go on").getMessageId()).isNotEmpty();
        frames.call().request(20_000);
        for (int i = 0; i < 20_000; i++) {
            assertThat(frames.nextResult().hasWritten()).isTrue();
        }
    }

    private long settledEnd() {
        long[] ends = {-1, -2};
        await().during(Duration.ofMillis(500)).until(() -> {
            ends[1] = ends[0];
            ends[0] = end();
            return ends[0] == ends[1];
        });
        return ends[0];
    }

    private long end() {
        return server.queue()
                .describeTopic(Requests.describeTopic("t"))
                .getTopic()
                .getPartitions(0)
                .getEndOffset();
    }

    @Test
    void shutdownAcknowledgesInFlightFramesBeforeEndingStream() throws Exception {
        PublishStreamClient frames = open();
        frames.init("t", 0);
        server.disk().holdFsyncs();
        frames.send(0, ProducedBatches.of("a"));
        await().until(server.disk()::isHanging);
        Thread stopping = new Thread(server.server()::close);
        stopping.start();
        server.disk().releaseFsyncs();
        assertThat(frames.nextResult().hasWritten()).isTrue();
        assertThatEnd(frames.awaitFailure()).hasCode(Code.UNAVAILABLE).hasReason(Reason.SHUTTING_DOWN);
        stopping.join();
    }

    @Test
    void shutdownEndsIdleStreamImmediately() throws Exception {
        PublishStreamClient frames = open();
        frames.init("t", 0);
        frames.publish(0, ProducedBatches.of("a"));
        server.server().close();
        assertThatEnd(frames.awaitFailure())
                .hasCode(Code.UNAVAILABLE)
                .hasReason(Reason.SHUTTING_DOWN)
                .hasRetryInfo();
    }
}
