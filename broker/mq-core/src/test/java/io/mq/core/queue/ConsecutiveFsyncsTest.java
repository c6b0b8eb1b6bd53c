package io.mq.core.queue;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.RecordBatch;
import io.mq.core.broker.transaction.RequestId;
import io.mq.core.broker.transaction.TransactionRequest;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.Due;
import io.mq.core.queue.lease.LeasedMessage;
import io.mq.core.queue.lease.Selection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins that each operation leads to its delivery after exactly one fsync. */
class ConsecutiveFsyncsTest extends GatedQueueFixture {

    private static final int UNLIMITED = Integer.MAX_VALUE;

    static Stream<Selection> selections() {
        return Stream.of(
                Selection.PLAIN, Selection.parse("", true, true), Selection.parse("color IS NULL", true, true));
    }

    private List<String> afterOneFsync(Consumer consumer, int before, int after) {
        advance();
        assertThat(consumer.count())
                .as("deliveries before the fsync has returned")
                .isEqualTo(before);
        applyOnly();
        return texts(consumer.awaitMessages(after));
    }

    @ParameterizedTest
    @MethodSource("selections")
    void publishToAWaitingWorker(Selection selection) {
        Consumer consumer = join(selection, UNLIMITED, 10);
        closeGate();
        send(record("a"));
        send(record("b"));

        assertThat(afterOneFsync(consumer, 0, 2)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @MethodSource("selections")
    void transactionWithOneBatchToAWaitingWorker(Selection selection) {
        Consumer consumer = join(selection, UNLIMITED, 10);
        RecordBatch batch = RecordBatch.of(List.of(record("a"), record("b")));
        var publish = new TransactionRequest.Publish(
                TOPIC, OptionalInt.of(0), List.of(), Optional.of(batch), Due.NOW, Optional.empty());
        var request = new TransactionRequest(Optional.of(new RequestId(1, 1)), List.of(publish), List.of(), List.of());
        closeGate();
        var _ = fixture.broker().transactions().transact("user", request);

        assertThat(afterOneFsync(consumer, 0, 2)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @MethodSource("selections")
    void publishDuringTheFsyncOfAnEarlierLease(Selection selection) {
        Consumer consumer = join(selection, UNLIMITED, 10);
        closeGate();
        send(record("a"));
        advance();
        send(record("b"));

        assertThat(afterOneFsync(consumer, 1, 2)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @MethodSource("selections")
    void creditForSeveralBatches(Selection selection) {
        publish(3500, i -> record("" + i));
        Consumer consumer = join(selection, UNLIMITED, 0);
        closeGate();
        consumer.grant(2500);

        assertThat(afterOneFsync(consumer, 0, 2500))
                .isEqualTo(IntStream.range(0, 2500).mapToObj(Integer::toString).toList());
    }

    @ParameterizedTest
    @MethodSource("selections")
    void ackThatFreesThePrefetchEvenIfItIsRepeated(Selection selection) {
        publish(5, i -> record("" + i));
        Consumer consumer = join(selection, 2, UNLIMITED);
        List<LeasedMessage> first = consumer.awaitMessages(2).subList(0, 1);
        closeGate();
        sendAcks(first);
        sendAcks(first);

        assertThat(afterOneFsync(consumer, 2, 3)).containsExactly("0", "1", "2");
        assertThat(statistics().count(DeliveryState.LEASED)).isEqualTo(2);
    }

    @Test
    void ackThatUnblocksAKey() {
        publish(3, i -> record("key", "" + i));
        Consumer consumer = join(Selection.PLAIN, UNLIMITED, 10);
        List<LeasedMessage> first = consumer.awaitMessages(1);
        closeGate();
        sendAcks(first);

        assertThat(afterOneFsync(consumer, 1, 2)).containsExactly("0", "1");
    }
}
