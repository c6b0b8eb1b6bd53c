package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Membership.LeaveReason;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A lease that was planned on a wrong forecast costs no attempt, overtakes no message and exceeds no limit. */
class LeasePipelineTest extends GatedQueueFixture {

    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final Selection COLORLESS = Selection.parse("color IS NULL", true, true);

    static Stream<Selection> selections() {
        return Stream.of(Selection.PLAIN, COLORLESS);
    }

    @Test
    void duplicateDoesNotLendItsKeyToTheMessageThatGetsItsOffset() {
        Consumer consumer = join(Selection.PLAIN, UNLIMITED, 10);
        closeGate();
        sendWithSameId(record("key", "first"));
        sendWithSameId(record("duplicate"));
        send(record("key", "second"));
        send(record("last"));
        openGate();

        assertFirstAttempts(consumer, "first", "last");
        settle(consumer.awaitMessages(2), Action.ACK);
        assertFirstAttempts(consumer, "first", "last", "second");
    }

    @Test
    void selectorTestsMessagesAgainAfterADuplicateHasShiftedThem() {
        Consumer consumer = join(COLORLESS, UNLIMITED, 10);
        closeGate();
        sendWithSameId(record("first"));
        sendWithSameId(record("duplicate"));
        send(red("unwanted"));
        send(record("last"));
        openGate();

        assertFirstAttempts(consumer, "first", "last");
        assertThat(texts(receive(10))).containsExactly("unwanted");
    }

    @Test
    void leaseDoesNotOvertakeAFailedCommand() {
        publish(1001, i -> record("" + i));
        List.of(receive(1000), receive(1)).forEach(leased -> settle(leased, Action.RELEASE));
        Consumer consumer = join(COLORLESS, UNLIMITED, 0);
        // The journal has room for a command that names one message, but not for one that names 1,000.
        MemoryAccount journal = fixture.broker().memory().account(Share.JOURNAL);
        long taken = journal.limit() - 2000;
        journal.charge(taken);
        consumer.grant(1001);
        awaitReleased(1);
        journal.release(taken);
        fixture.passNanoTime(Duration.ofSeconds(1));

        assertFirstAttempts(
                consumer, IntStream.range(0, 1001).mapToObj(Integer::toString).toArray(String[]::new));
    }

    @ParameterizedTest
    @MethodSource("selections")
    void busyWorkerGetsItsLeasesInOrder(Selection selection) {
        Consumer consumer = withTwoWaitingLeases(selection);
        consumer.isBusy = false;

        assertFirstAttempts(consumer, "a", "b", "c");
        assertThat(leasedWithAppend).hasValue(3);
        assertThat(releasedUndelivered).hasValue(0);
    }

    @ParameterizedTest
    @MethodSource("selections")
    void revokedCreditReleasesWaitingLeasesBeforeADrainEnds(Selection selection) {
        Consumer consumer = withTwoWaitingLeases(selection);
        consumer.credit.set(0);
        consumer.isBusy = false;
        consumer.drain().join();

        assertThat(statistics().count(DeliveryState.LEASED)).isEqualTo(1);
        consumer.grant(2);
        assertFirstAttempts(consumer, "a", "b", "c");
    }

    @Test
    void messagesThatAreLargerThanEstimatedExceedTheByteCreditOnlyByASmallBatch() {
        publish(61, i -> record("x".repeat(i == 0 ? 1 : 10_000)));
        Consumer consumer = join(Selection.PLAIN, UNLIMITED, 1);
        consumer.awaitMessages(1);
        consumer.batchBytes = 384 << 10;
        consumer.creditBytes.set(400_000);
        closeGate();
        consumer.grant(30);
        consumer.grant(30);
        consumer.batchBytes = 0;
        openGate();

        await().until(() -> consumer.creditBytes.get() <= 0);
        assertThat(consumer.creditBytes).hasValueGreaterThanOrEqualTo(-(128 << 10));
    }

    @Test
    void leasesThatWaitTooLongGoToAnotherWorker() {
        withTwoWaitingLeases(Selection.PLAIN);
        fixture.passNanoTime(Duration.ofMillis(250));

        assertFirstAttempts(join(Selection.PLAIN, UNLIMITED, 10), "b", "c");
    }

    @Test
    void shortLeaseDoesNotExpireWhileItWaits() {
        Duration lease = Duration.ofMillis(100);
        sendThreeToBusy(join(new WorkRequest(TOPIC, GROUP, "w", "test", Optional.of(lease)), UNLIMITED, 10));
        fixture.passTime(lease);
        awaitCount(DeliveryState.READY, 3);
        settle(receive(1), Action.ACK);

        assertThat(receive(2)).map(LeasedMessage::attempt).containsExactly(1, 1);
    }

    @Test
    void pauseReleasesWaitingLeases() {
        Consumer consumer = withTwoWaitingLeases(Selection.PLAIN);
        fixture.broker().groups().configurer().pause(GROUP, Optional.empty()).join();
        awaitDispatcher();
        consumer.isBusy = false;

        awaitReleased(2);
        assertFirstAttempts(consumer, "a");
    }

    @ParameterizedTest
    @EnumSource(LeaveReason.class)
    void leaveReleasesWaitingLeasesAndThoseInFlight(LeaveReason reason) {
        Consumer consumer = join(Selection.PLAIN, UNLIMITED, 10);
        closeGate();
        send(record("a"));
        send(record("b"));
        advance();
        send(record("c"));
        consumer.isBusy = true;
        advance();
        sendAcks(consumer.awaitMessages(1));
        consumer.membership.leave(reason);
        awaitDispatcher();
        openGate();

        awaitReleased(2);
        assertFirstAttempts(join(Selection.PLAIN, UNLIMITED, 10), "b", "c");
    }

    @ParameterizedTest
    @MethodSource("selections")
    void suspectInAnEarlierLeaseLimitsTheLaterOnes(Selection selection) {
        publish(record("a"), record("suspect"), record("b"), record("c"));
        List<LeasedMessage> crashed = receive(4);
        settle(List.of(crashed.get(0), crashed.get(2), crashed.get(3)), Action.RELEASE);
        fixture.passTime(Duration.ofSeconds(31));
        awaitCount(DeliveryState.READY, 4);
        Consumer consumer = join(selection, UNLIMITED, 0);
        closeGate();
        consumer.grant(2);
        consumer.grant(2);
        openGate();

        awaitReleased(2);
        assertThat(texts(consumer.awaitMessages(2))).containsExactly("a", "suspect");
        settle(consumer.awaitMessages(2), Action.ACK);
        assertThat(consumer.awaitMessages(4)).map(LeasedMessage::attempt).containsExactly(1, 2, 1, 1);
    }

    @Test
    void exemptionFromIsolationSpendsTheCreditOnlyOnce() {
        fixture.create("wide", 2);
        for (int partition = 0; partition < 2; partition++) {
            fixture.publish("wide", partition, "suspect");
            assertThat(receive("wide", GROUP, 1)).hasSize(1);
        }
        fixture.publish("wide", 0, "held");
        WorkRequest request = new WorkRequest("wide", GROUP, "w", "test", Optional.of(Duration.ofHours(1)));
        Consumer consumer = join(request.withSelection(COLORLESS), 2, 1);
        consumer.awaitMessages(1);
        fixture.passTime(Duration.ofSeconds(31));
        await().until(() -> queues().statistics(GROUP).stream().anyMatch(each -> each.count(DeliveryState.READY) == 2));
        consumer.grant(10);
        fixture.passNanoTime(Duration.ofSeconds(2));
        awaitCommands();

        assertThat(texts(consumer.awaitMessages(2))).containsExactly("held", "suspect");
    }

    @ParameterizedTest
    @MethodSource("selections")
    void messageThatAFullDiskKeepsFromItsSegmentIsNotLeasedAgainUntilItIsWritten(Selection selection) {
        Consumer consumer = join(selection, UNLIMITED, 10);
        sendToFullDisk(record("a"));
        fixture.passNanoTime(Duration.ofSeconds(1));
        awaitCommands();

        assertThat(releasedUndelivered).hasValue(1);
        assertThat(consumer.count()).isZero();
        freeDisk();
        assertFirstAttempts(consumer, "a");
    }

    @Test
    void unwrittenMessageDoesNotKeepEarlierOnesFromASelector() {
        publish(red("written"));
        join(COLORLESS, UNLIMITED, 10);
        awaitCommands();
        sendToFullDisk(record("unwritten"));
        Consumer consumer = join(Selection.parse("color = 'red'", true, true), UNLIMITED, 10);
        fixture.passNanoTime(Duration.ofSeconds(1));

        assertFirstAttempts(consumer, "written");
    }

    private Consumer withTwoWaitingLeases(Selection selection) {
        Consumer consumer = join(selection, UNLIMITED, 10);
        sendThreeToBusy(consumer);
        assertThat(statistics().count(DeliveryState.LEASED)).isEqualTo(3);
        return consumer;
    }

    private void sendThreeToBusy(Consumer consumer) {
        closeGate();
        Stream.of("a", "b", "c").forEach(text -> send(record(text)));
        consumer.isBusy = true;
        openGate();
        awaitCommands();
        assertFirstAttempts(consumer, "a");
    }

    private void sendToFullDisk(Record record) {
        closeGate();
        disk.setHook((operation, path) -> {
            if (operation == SimulatedDisk.Operation.WRITE && path.toString().contains("/" + TOPIC + "-")) {
                throw new DiskFullException(path, new IOException("No space left on device"));
            }
        });
        send(record);
        openGate();
        awaitReleased(1);
    }

    @AfterEach
    void freeDisk() {
        disk.setHook((operation, path) -> {});
    }

    private void sendWithSameId(Record record) {
        Optional<DeduplicationId> id = Optional.of(new DeduplicationId(1, 2));
        var _ = fixture.broker()
                .batchPublisher()
                .publish(TOPIC, OptionalInt.of(0), RecordBatch.of(List.of(record)), Optional.empty(), Due.NOW, id);
        awaitDispatcher();
    }

    private void awaitReleased(long messages) {
        await().untilAsserted(() -> assertThat(releasedUndelivered).hasValue(messages));
        awaitCommands();
    }

    private static Record red(String text) {
        return record(text).with(List.of(new Record.Header("color", "red")));
    }

    private static void assertFirstAttempts(Consumer consumer, String... texts) {
        List<LeasedMessage> messages = consumer.awaitMessages(texts.length);
        assertThat(texts(messages)).containsExactly(texts);
        assertThat(messages).map(LeasedMessage::attempt).containsOnly(1);
    }

    @Test
    void appendsAndAcksQueueBoundedWorkForAStalledDispatcher() {
        Consumer consumer = join(Selection.PLAIN, Integer.MAX_VALUE, 1000);
        publish(record("first"));
        List<LeasedMessage> first = consumer.awaitMessages(1);
        Semaphore stall = new Semaphore(0);
        consumer.membership.drain(stall::acquireUninterruptibly);
        try {
            await().until(stall::hasQueuedThreads);
            for (int i = 0; i < 400; i++) {
                publish(record("" + i));
                consumer.membership.holdUntil(CompletableFuture.completedFuture(null));
                settle(first, Settlement.Action.ACK);
            }

            assertThat(consumer.membership)
                    .extracting("dispatcher.serialExecutor.tasks", InstanceOfAssertFactories.COLLECTION)
                    .hasSizeLessThan(300);
        } finally {
            stall.release();
        }
        assertThat(consumer.awaitMessages(401)).hasSize(401);
    }
}
