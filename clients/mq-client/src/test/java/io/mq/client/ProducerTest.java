package io.mq.client;

import static io.mq.client.FakeBroker.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.mq.batch.Compression;
import io.mq.client.FakeBroker.OpeningOutcome;
import io.mq.client.internal.support.Reasons;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class ProducerTest {

    private final FakeBroker broker = FakeBroker.start(3);
    private final MqClient client = broker.client();

    @AfterEach
    void close() {
        broker.releaseResponses();
        client.close();
        broker.close();
    }

    private static MqException failureOf(CompletableFuture<Published> future) {
        ExecutionException failed =
                catchThrowableOfType(ExecutionException.class, () -> future.get(30, TimeUnit.SECONDS));
        assertThat(failed).isNotNull();
        return (MqException) failed.getCause();
    }

    private static ProducerConfig.Builder config() {
        return ProducerConfig.builder(TOPIC);
    }

    private List<CompletableFuture<Published>> send(Producer producer, int from, int to) {
        List<CompletableFuture<Published>> futures = new ArrayList<>();
        for (int i = from; i < to; i++) {
            futures.add(producer.send(Message.of("m" + i).toPartition(0)));
        }
        return futures;
    }

    private static List<String> numbered(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "m" + i).toList();
    }

    private void awaitFrames(int count) {
        await().until(() -> broker.framesSeen() >= count);
    }

    /**
     * While the server is down, each new gRPC call fails before its {@code start} method returns. The producer must
     * keep retrying after such synchronous failures.
     */
    @Test
    @Tag("slow")
    void reconnectsAfterManyFailedAttempts() throws Exception {
        Producer producer = client.producer(TOPIC);
        producer.send(Message.of("a").toPartition(0)).get();
        int port = broker.stopServer();
        CompletableFuture<Published> waiting = producer.send(Message.of("b").toPartition(0));
        await().during(Duration.ofSeconds(2)).atMost(Duration.ofSeconds(10)).until(() -> !waiting.isDone());
        broker.restartServer(port);
        assertThat(waiting.get(30, TimeUnit.SECONDS).offset()).isEqualTo(1);
    }

    @Test
    void sendReturnsPartitionAndOffset() throws Exception {
        Producer producer = client.producer(TOPIC);
        Published first = producer.send(Message.of("a").toPartition(1)).get();
        Published second = producer.send(Message.of("b").toPartition(1)).get();
        assertThat(first).isEqualTo(new Published(1, 0, Optional.of(Durability.FSYNCED), false));
        assertThat(second.offset()).isEqualTo(1);
        assertThat(broker.stored(1)).containsExactly("a", "b");
    }

    @Test
    void messageIsSentImmediatelyIfNothingIsInFlight() throws Exception {
        Producer producer = client.producer(TOPIC);
        for (int i = 0; i < 10; i++) {
            producer.send(Message.of("m" + i).toPartition(0)).get();
        }
        assertThat(broker.framesSeen()).isEqualTo(10);
    }

    @Test
    void smallBatchesOverlapUpToHalfOfTheInFlightLimit() {
        Producer producer = client.producer(TOPIC);
        broker.holdResponses();
        for (int i = 0; i < 4; i++) {
            send(producer, i, i + 1);
            awaitFrames(i + 1);
        }
        send(producer, 4, 1000);
        broker.releaseResponses();
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 1000));
        assertThat(broker.framesSeen()).isEqualTo(5);
    }

    @Test
    void retryDoesNotReorderSmallBatchesWithoutIdempotence() {
        Producer producer = client.producer(config().idempotent(false).build());
        Producer overlapping = client.producer(TOPIC);
        broker.setFrameOutcomes(frame -> broker.framesSeen() == 1 ? FrameOutcome.BUSY : FrameOutcome.STORE);
        broker.holdResponses();
        for (int i = 0; i < 2; i++) {
            send(producer, i, i + 1);
            awaitFrames(1);
            // The second of these shows that the delay for an overlap has passed.
            var _ = overlapping.send(Message.of("other").toPartition(1));
            awaitFrames(i + 2);
        }
        broker.releaseResponses();
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 2));
    }

    @Test
    void fullBatchesArePipelinedUpToInFlightLimit() {
        Producer producer = client.producer(
                config().batchBytesMax(1024).framesInFlightMax(3).build());
        broker.holdResponses();
        send(producer, 0, 2000);
        awaitFrames(3);
        assertThat(broker.stored(0).size()).isBetween(3, 1000);
        assertThat(broker.framesSeen()).isEqualTo(3);
        broker.releaseResponses();
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 2000));
    }

    @Test
    void inFlightBytesStayWithinServerWindow() {
        broker.windowBytes = 5000;
        AtomicLong bytes = new AtomicLong();
        broker.setFrameOutcomes(frame -> {
            bytes.addAndGet(frame.getBatch().getSerializedSize());
            return FrameOutcome.STORE;
        });
        Producer producer = client.producer(config().batchBytesMax(1024).build());
        broker.holdResponses();
        for (int i = 0; i < 3000; i++) {
            var _ = producer.send(Message.of("0123456789"));
        }
        await().until(() -> bytes.get() > 3500);
        assertThat(bytes.get()).isLessThanOrEqualTo(5000);
        broker.releaseResponses();
        producer.flush();
        assertThat(broker.stored()).hasSize(3000);
    }

    @ParameterizedTest
    @EnumSource
    void publishesWithEveryCodec(Compression compression) {
        Producer producer = client.producer(config().compression(compression).build());
        send(producer, 0, 5000);
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 5000));
    }

    @Test
    void equalKeysSharePartitionAndKeylessMessagesUseRoundRobin() throws Exception {
        Producer producer = client.producer(TOPIC);
        Published first =
                producer.send(Message.of("a").withKey("k").withHeader("h", "v")).get();
        Published second = producer.send(Message.of("b").withKey("k")).get();
        assertThat(second.partition()).isEqualTo(first.partition());
        List<Integer> turns = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            turns.add(producer.send(Message.of("c")).get().partition());
        }
        assertThat(turns).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void unknownTopicFailsImmediately() {
        assertThatThrownBy(() -> client.producer("nowhere")).isInstanceOfSatisfying(MqException.class, e -> {
            assertThat(e.code()).isEqualTo(Code.NOT_FOUND);
            assertThat(e.reason()).isEqualTo("TOPIC_NOT_FOUND");
            assertThat(e.isRetryable()).isFalse();
            assertThat(e.metadata()).containsEntry("a", "b");
            assertThat(e.retryAfter()).contains(Duration.ofMillis(7));
        });
    }

    @Test
    void unknownPartitionFailsImmediately() {
        Producer producer = client.producer(TOPIC);
        assertThatThrownBy(() -> producer.send(Message.of("a").toPartition(3)))
                .isInstanceOfSatisfying(
                        MqException.class, e -> assertThat(e.reason()).isEqualTo("PARTITION_NOT_FOUND"));
    }

    @Test
    void messageAboveBatchSizeIsSentInItsOwnBatch() throws Exception {
        Producer producer = client.producer(config().batchBytesMax(1024).build());
        producer.send(Message.of("a".repeat(5000)).toPartition(0)).get();
        assertThat(broker.stored(0)).containsExactly("a".repeat(5000));
    }

    @Test
    void rejectsMessageAboveServerLimit() {
        broker.batchBytesMax = 2000;
        Producer producer = client.producer(TOPIC);
        assertThatThrownBy(() -> producer.send(Message.of("a".repeat(2000))))
                .isInstanceOfSatisfying(
                        MqException.class, e -> assertThat(e.reason()).isEqualTo("MESSAGE_TOO_LARGE"));
        assertThat(producer.bufferedBytes()).isZero();
    }

    @Test
    void nonBlockingSendFailsWhenBufferIsFull() {
        Producer producer = client.producer(config().batchBytesMax(1024)
                .bufferBytesMax(4096)
                .blockMax(Duration.ZERO)
                .build());
        broker.holdResponses();
        assertThatExceptionOfType(MqException.class)
                .isThrownBy(() -> send(producer, 0, 1000))
                .satisfies(e -> assertThat(e.reason()).isEqualTo(MqException.BUFFER_FULL))
                .satisfies(e -> assertThat(e.isRetryable()).isTrue());
        assertThat(producer.bufferedBytes()).isLessThanOrEqualTo(4096);
        broker.releaseResponses();
        producer.flush();
        assertThat(producer.bufferedBytes()).isZero();
    }

    @Test
    void sendBlocksWhileBufferIsFull() throws Exception {
        Producer producer = client.producer(
                config().batchBytesMax(1024).bufferBytesMax(4096).build());
        broker.holdResponses();
        Thread sender = new Thread(() -> send(producer, 0, 1000));
        sender.start();
        await().until(() -> sender.getState() == Thread.State.TIMED_WAITING);
        broker.releaseResponses();
        sender.join();
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 1000));
    }

    @Test
    void reconnectNeitherLosesNorDuplicatesMessages() {
        Producer producer = client.producer(
                config().batchBytesMax(1024).framesInFlightMax(4).build());
        broker.holdResponses();
        List<CompletableFuture<Published>> futures = send(producer, 0, 500);
        awaitFrames(4);
        broker.breakStreams();
        broker.releaseResponses();
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 500));
        for (int i = 0; i < 500; i++) {
            assertThat(futures.get(i).join().offset()).isEqualTo(i);
        }
        assertThat(futures.get(0).join().duplicate()).isTrue();
        assertThat(futures.get(499).join().duplicate()).isFalse();
    }

    @Test
    void reconnectsAfterBrokerRestart() {
        Producer producer = client.producer(TOPIC);
        send(producer, 0, 10);
        producer.flush();
        int port = broker.stopServer();
        send(producer, 10, 20);
        broker.restartServer(port);
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 20));
    }

    @Test
    void retriesPreserveMessageOrder() {
        Producer producer = client.producer(config().batchBytesMax(1024).build());
        List<Long> failOnce = new ArrayList<>(List.of(2L, 3L, 5L));
        broker.setFrameOutcomes(
                frame -> failOnce.remove((Long) frame.getFrameId()) ? FrameOutcome.BUSY : FrameOutcome.STORE);
        send(producer, 0, 1000);
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 1000));
    }

    /** Simulates a leader change: the frame's outcome is still unknown when the stream breaks. */
    @Test
    void batchWithUnknownOutcomeIsNotDuplicatedAfterReconnect() {
        Producer producer = client.producer(config().batchBytesMax(1024).build());
        List<FrameOutcome> first = new ArrayList<>(List.of(new FrameOutcome.Doubt(true), new FrameOutcome.Break()));
        broker.setFrameOutcomes(frame -> first.isEmpty() ? FrameOutcome.STORE : first.remove(0));
        List<CompletableFuture<Published>> futures = send(producer, 0, 500);
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 500));
        assertThat(futures.get(0).join().duplicate()).isTrue();
    }

    /** Returns a handler that rejects every frame containing one of these payloads. */
    private static Function<io.mq.proto.PublishFrame, FrameOutcome> refusing(String... payloads) {
        Set<String> refused = Set.of(payloads);
        return frame ->
                FakeLog.payloadsOf(FakePublishStream.parse(frame)).stream().anyMatch(refused::contains)
                        ? FrameOutcome.REFUSE
                        : FrameOutcome.STORE;
    }

    private static List<String> without(List<String> all, String... some) {
        List<String> rest = new ArrayList<>(all);
        rest.removeAll(List.of(some));
        return rest;
    }

    @ParameterizedTest
    @EnumSource
    void invalidMessageDoesNotFailRestOfBatch(Compression compression) {
        Producer producer = client.producer(
                config().batchBytesMax(1024).compression(compression).build());
        broker.setFrameOutcomes(refusing("m0", "m171", "m172", "m999"));
        List<CompletableFuture<Published>> futures = send(producer, 0, 1000);
        producer.flush();
        List<String> stored = broker.stored(0);
        assertThat(stored).isEqualTo(without(numbered(0, 1000), "m0", "m171", "m172", "m999"));
        for (int i = 0; i < 1000; i++) {
            CompletableFuture<Published> future = futures.get(i);
            if (List.of(0, 171, 172, 999).contains(i)) {
                assertThat(failureOf(future).reason()).isEqualTo("INVALID_BATCH");
                assertThat(failureOf(future).isOutcomeUnknown()).isFalse();
            } else {
                assertThat(stored.get((int) future.join().offset())).isEqualTo("m" + i);
            }
        }
        assertThat(producer.bufferedBytes()).isZero();
    }

    @Test
    void invalidMessageIsIsolatedByBisection() {
        Producer producer = client.producer(TOPIC);
        broker.setFrameOutcomes(refusing("m700"));
        broker.holdResponses();
        send(producer, 0, 1);
        awaitFrames(1);
        send(producer, 1, 1024);
        broker.releaseResponses();
        producer.flush();
        // The producer finds the invalid message by halving the batch, which takes ten splits for 1,024 messages. The
        // limit of 100 frames also allows for the batches that are resent after each rejection.
        assertThat(broker.framesSeen()).isLessThan(100);
        assertThat(broker.stored(0)).isEqualTo(without(numbered(0, 1024), "m700"));
    }

    @Test
    void flushWaitsForAllPartsOfSplitBatch() throws Exception {
        Producer producer = client.producer(TOPIC);
        broker.setFrameOutcomes(refusing("m700"));
        broker.holdResponses();
        send(producer, 0, 1);
        awaitFrames(1);
        List<CompletableFuture<Published>> futures = send(producer, 1, 1024);
        Thread flusher = new Thread(producer::flush);
        flusher.start();
        await().until(() -> flusher.getState() == Thread.State.TIMED_WAITING);
        broker.releaseResponses();
        flusher.join();
        assertThat(futures).allMatch(CompletableFuture::isDone);
    }

    @Test
    void rejectionFollowedByDisconnectLeavesNoSequenceGap() {
        Producer producer = client.producer(config().batchBytesMax(1024).build());
        Function<io.mq.proto.PublishFrame, FrameOutcome> refusing = refusing("m90");
        broker.setFrameOutcomes(frame -> frame.getFrameId() == 4 ? new FrameOutcome.Break() : refusing.apply(frame));
        send(producer, 0, 1000);
        producer.flush();
        assertThat(broker.stored(0)).isEqualTo(without(numbered(0, 1000), "m90"));
    }

    @Test
    void fencedProducerFailsAllItsMessages() {
        Producer producer = client.producer(config().framesInFlightMax(1).build());
        broker.holdResponses();
        CompletableFuture<Published> sent = send(producer, 0, 1).get(0);
        awaitFrames(1);
        CompletableFuture<Published> waiting = send(producer, 1, 2).get(0);
        broker.fence();
        assertThat(failureOf(sent).reason()).isEqualTo(Reasons.PRODUCER_FENCED);
        assertThat(failureOf(sent).isOutcomeUnknown()).isTrue();
        assertThat(failureOf(waiting).isOutcomeUnknown()).isFalse();
        assertThatThrownBy(() -> send(producer, 2, 3)).hasMessageContaining(Reasons.PRODUCER_FENCED);
    }

    @Test
    void abandonedOpenRequestDoesNotFenceNewerStream() throws Exception {
        broker.setOpeningOutcomes(OpeningOutcome.LATE);
        Producer producer = client.producer(TOPIC);
        send(producer, 0, 3);
        producer.flush();
        assertThat(broker.isDelayedOpenRejected()).isTrue();
        broker.setOpeningOutcomes(OpeningOutcome.LATE);
        broker.breakStreams();
        send(producer, 3, 6).forEach(CompletableFuture::join);
        assertThat(broker.isDelayedOpenRejected()).isTrue();
        send(producer, 6, 9).forEach(CompletableFuture::join);
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 9));
    }

    @Test
    void recoversEpochIfOpenResponseIsLost() {
        broker.setOpeningOutcomes(OpeningOutcome.LOST);
        Producer producer = client.producer(TOPIC);
        send(producer, 0, 3).forEach(CompletableFuture::join);
        broker.setOpeningOutcomes(OpeningOutcome.LOST, OpeningOutcome.LOST);
        broker.breakStreams();
        send(producer, 3, 6).forEach(CompletableFuture::join);
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 6));
    }

    /** If the fenced producer reconnected, the two producers would keep fencing each other forever. */
    @Test
    void producerStopsIfAnotherHasTakenItsId() throws Exception {
        ProducerConfig config = config().producerId(7).build();
        Producer first = client.producer(config);
        send(first, 0, 3).forEach(CompletableFuture::join);
        broker.breakStreams();
        Producer second = client.producer(config);
        send(second, 3, 5).forEach(CompletableFuture::join);
        await().untilAsserted(() ->
                assertThatThrownBy(() -> send(first, 5, 6)).hasMessageContaining(Reasons.PRODUCER_FENCED));
        send(second, 5, 7).forEach(CompletableFuture::join);
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 7));
    }

    @Test
    void newProducerWithSameIdContinuesSequenceAndFencesOldProducer() throws Exception {
        ProducerConfig config = config().producerId(7).build();
        Producer first = client.producer(config);
        send(first, 0, 3);
        first.flush();
        Producer second = client.producer(config);
        send(second, 3, 5);
        second.flush();
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 5));
        await().untilAsserted(() ->
                assertThatThrownBy(() -> send(first, 5, 6)).hasMessageContaining(Reasons.PRODUCER_FENCED));
    }

    @Test
    void timedOutMessageHasUnknownOutcomeAndLaterSendsSucceed() {
        Producer producer =
                client.producer(config().deliveryTimeout(Duration.ofMillis(300)).build());
        broker.setFrameOutcomes(
                frame -> frame.getFrameId() == 0 ? new FrameOutcome.StoreAndKeepSilent() : FrameOutcome.STORE);
        CompletableFuture<Published> silent = send(producer, 0, 1).get(0);
        assertThat(failureOf(silent).reason()).isEqualTo(MqException.OUTCOME_UNKNOWN);
        assertThat(failureOf(silent).isOutcomeUnknown()).isTrue();
        send(producer, 1, 10).forEach(CompletableFuture::join);
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 10));
    }

    @Test
    void timedOutBatchLeavesNoSequenceGap() {
        Producer producer =
                client.producer(config().deliveryTimeout(Duration.ofMillis(300)).build());
        broker.setFrameOutcomes(frame -> frame.getFrameId() == 0 ? new FrameOutcome.KeepSilent() : FrameOutcome.STORE);
        CompletableFuture<Published> lost = send(producer, 0, 1).get(0);
        assertThat(failureOf(lost).isOutcomeUnknown()).isTrue();
        send(producer, 1, 10).forEach(CompletableFuture::join);
        assertThat(broker.stored(0)).isEqualTo(numbered(1, 10));
    }

    @Test
    void unsentMessageFailsWithDeliveryTimeout() {
        Producer producer =
                client.producer(config().deliveryTimeout(Duration.ofMillis(300)).build());
        broker.stopServer();
        MqException failure = failureOf(send(producer, 0, 1).get(0));
        // The reason depends on whether the client notices the lost connection before it sends the message.
        assertThat(failure.reason()).isIn(MqException.DELIVERY_TIMEOUT, MqException.OUTCOME_UNKNOWN);
        assertThat(failureOf(send(producer, 1, 2).get(0)).reason()).isEqualTo(MqException.DELIVERY_TIMEOUT);
        assertThat(producer.bufferedBytes()).isZero();
    }

    @Test
    void closeWaitsForPendingMessages() {
        Producer producer = client.producer(TOPIC);
        List<CompletableFuture<Published>> futures = send(producer, 0, 1000);
        producer.close();
        assertThat(futures).allMatch(CompletableFuture::isDone);
        assertThat(broker.stored(0)).isEqualTo(numbered(0, 1000));
        assertThatThrownBy(() -> send(producer, 0, 1)).hasMessageContaining(MqException.CLIENT_CLOSED);
        producer.close();
    }

    @Test
    void closeFailsUnacknowledgedMessagesAfterTimeout() {
        Producer producer = client.producer(config().framesInFlightMax(1).build());
        broker.holdResponses();
        CompletableFuture<Published> sent = send(producer, 0, 1).get(0);
        awaitFrames(1);
        CompletableFuture<Published> waiting = send(producer, 1, 2).get(0);
        producer.close(Duration.ofMillis(50));
        assertThat(failureOf(sent).isOutcomeUnknown()).isTrue();
        assertThat(failureOf(waiting).isOutcomeUnknown()).isFalse();
        assertThat(producer.bufferedBytes()).isZero();
    }

    @Test
    void blockedCallbackDoesNotDelayOtherProducers() throws Exception {
        Producer producer = client.producer(TOPIC);
        CompletableFuture<Void> release = new CompletableFuture<>();
        producer.send(Message.of("a").toPartition(0), (published, failure) -> release.join());
        awaitFrames(1);
        Producer other = client.producer(TOPIC);
        assertThat(other.send(Message.of("b").toPartition(0)).get().offset()).isEqualTo(1);
        release.complete(null);
    }

    @Test
    void callbackMaySendAgain() throws Exception {
        Producer producer = client.producer(TOPIC);
        CompletableFuture<Published> second = new CompletableFuture<>();
        producer.send(
                Message.of("a").toPartition(0),
                (published, failure) -> producer.send(Message.of("b").toPartition(0), (p, f) -> second.complete(p)));
        assertThat(second.get(10, TimeUnit.SECONDS).offset()).isEqualTo(1);
    }
}
