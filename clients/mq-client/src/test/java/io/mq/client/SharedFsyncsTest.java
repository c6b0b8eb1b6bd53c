package io.mq.client;

import static io.mq.client.ScriptedQueue.done;
import static io.mq.client.WithRealBroker.eventually;
import static io.mq.client.WithRealBroker.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Failed;
import io.mq.proto.SettleResponse;
import io.mq.proto.SettleResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a receiver neither waits for an fsync nor causes one without need. */
@Timeout(60)
class SharedFsyncsTest {

    private final ScriptedQueue queue = new ScriptedQueue();
    private final FakeServer server = FakeServer.start(queue.bindService());
    private final MqClient client =
            MqClient.forAddress("localhost", server.port()).build();
    private QueueReceiver receiver;

    @AfterEach
    void close() {
        queue.fail(Status.NOT_FOUND);
        client.close();
        server.close();
    }

    @Test
    void acksWithoutKeysDoNotWaitForEarlierResults() throws InterruptedException {
        prefetch(1000);
        CompletableFuture<Void> first = receiver.ackAsync(poll(100));
        CompletableFuture<Void> second = receiver.ackAsync(poll(100));
        assertThat(queue.nextRequest()).containsExactly("0-a+99");
        assertThat(queue.nextRequest()).containsExactly("100-a+99");

        answer(done("0-a")
                .setFailed(Failed.newBuilder()
                        .setCode(Status.Code.UNAVAILABLE.value())
                        .setRetryable(true)));
        answer(done("100-a"));
        second.join();
        assertThat(queue.nextRequest()).containsExactly("0-a+99");
        assertThat(first).isNotDone();
        answer(done("0-a"));
        first.join();
    }

    /** The server stops reading at 4,000 unanswered settlements, and would then miss the renewals of other shards. */
    @Test
    void acksForAStalledShardDoNotFillTheStream() {
        prefetch(12_000);
        for (int i = 0; i < 5; i++) {
            var _ = receiver.ackAsync(poll(1000));
        }
        commit(poll(1));
        assertThat(queue.arrivals).containsExactly("SETTLE", "SETTLE", "SETTLE", "TRANSACT");

        queue.arrivals.clear();
        answer(done("0-a"));
        eventually(() -> assertThat(queue.arrivals).containsExactly("SETTLE"));
    }

    @Test
    void acksOfAKeyWaitForEarlierResults() throws InterruptedException {
        queue.hasKeys = true;
        prefetch(1000);
        for (int i = 0; i < 3; i++) {
            var _ = receiver.ackAsync(poll(100));
        }
        commit(poll(1));
        assertThat(queue.arrivals).containsExactly("SETTLE", "TRANSACT");

        assertThat(queue.nextRequest()).containsExactly("0-a+99");
        answer(done("0-a"));
        assertThat(queue.nextRequest()).containsExactly("100-a+199");
    }

    @Test
    void lazyAckLeavesWithTheNextCommit() {
        prefetch(100);
        commit(poll(1));
        var _ = receiver.ackInBackground(next(receiver), true);
        commit(poll(1));
        assertThat(queue.arrivals).containsExactly("TRANSACT", "SETTLE", "TRANSACT");
    }

    @Test
    void lazyAckLeavesWithTheNextPublish() {
        Producer producer = client.producer("t");
        prefetch(100);
        var _ = receiver.ackInBackground(next(receiver), true);
        producer.send(Message.of("reply"), (published, failure) -> {});
        eventually(() -> assertThat(queue.arrivals).containsExactly("SETTLE", "FRAME"));
        producer.close(Duration.ZERO);
    }

    @Test
    void acksPrecedeTheCreditWhoseLeasesShareTheirFsync() {
        prefetch(4);
        var _ = receiver.ackInBackground(next(receiver), true);
        next(receiver);
        eventually(() -> assertThat(queue.arrivals).containsExactly("SETTLE", "CREDIT"));
    }

    @Test
    void creditLeavesWithTheNextCommit() throws InterruptedException {
        prefetch(10);
        commit(poll(4));
        List<LeasedMessage> polled = poll(3);
        // This request shows that the event loop has had its chance to send the credit.
        var _ = receiver.ackAsync(poll(1));
        queue.nextRequest();
        assertThat(queue.arrivals).containsExactly("TRANSACT", "SETTLE");
        commit(polled);
        assertThat(queue.arrivals).containsExactly("TRANSACT", "SETTLE", "CREDIT", "TRANSACT");
    }

    @Test
    void creditDoesNotWaitForAnOverdueCommit() {
        prefetch(10);
        commit(poll(4));
        poll(5);
        eventually(() -> assertThat(queue.arrivals).containsExactly("TRANSACT", "CREDIT"));
    }

    /** Opens a receiver with a full buffer. */
    private void prefetch(int messages) {
        receiver = client.receiver(
                ReceiverConfig.group("g", "t").prefetch(messages).build());
        assertThat(receiver.pollBuffered()).isEmpty();
        eventually(() -> assertThat(queue.arrivals).contains("CREDIT"));
        queue.arrivals.clear();
        queue.lease("-a", LongStream.range(0, messages).toArray());
    }

    private List<LeasedMessage> poll(int messages) {
        return Stream.generate(() -> next(receiver)).limit(messages).toList();
    }

    private void commit(List<LeasedMessage> messages) {
        try (Transaction transaction = client.transaction(Duration.ZERO)) {
            messages.forEach(transaction::ack);
            transaction.commit();
        }
    }

    private void answer(SettleResult.Builder result) {
        queue.respond(ConsumeResponse.newBuilder()
                .setSettled(SettleResponse.newBuilder().addResults(result)));
    }
}
