package io.mq.client;

import static io.mq.client.ScriptedQueue.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Failed;
import io.mq.proto.SettleResponse;
import io.mq.proto.SettleResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a worker combines its acks, against a scripted server. */
@Timeout(30)
class AckRangesTest {

    private static final long LAST = 9;

    private final ScriptedQueue queue = new ScriptedQueue();
    private final List<String> results = new CopyOnWriteArrayList<>();
    private final CountDownLatch lastStarted = new CountDownLatch(1);

    @Test
    void rangesEndAtGapsAndResponsesAndEachMessageGetsItsOwnResult() throws InterruptedException {
        try (FakeServer server = FakeServer.start(queue.bindService());
                MqClient client =
                        MqClient.forAddress("localhost", server.port()).build()) {
            QueueWorker worker = sendRanges(client);

            SettleResult.Builder lost = SettleResult.newBuilder()
                    .setFailed(Failed.newBuilder()
                            .setCode(Status.Code.FAILED_PRECONDITION.value())
                            .setReason("LEASE_LOST"));
            queue.respond(ConsumeResponse.newBuilder()
                    .setSettled(SettleResponse.newBuilder()
                            .addResults(done("2-a").addFollowingResults(lost).addFollowingResults(done("")))
                            .addResults(done("6-a"))
                            .addResults(done("7-b"))));

            WithRealBroker.eventually(() -> assertThat(results)
                    .containsExactly("1 DONE", "2 DONE", "3 LEASE_LOST", "4 DONE", "6 DONE", "7 DONE", "8 DONE"));
            worker.close(Duration.ZERO);
        }
    }

    /** Delays the response to the first ack, so that the later acks share a request. The last message stays unsettled. */
    private QueueWorker sendRanges(MqClient client) throws InterruptedException {
        WorkerConfig config = WorkerConfig.group("g", "t")
                .settlementListener((message, state, failure) ->
                        results.add(message.offset() + " " + (failure == null ? state : failure.reason())))
                .build();
        QueueWorker worker = client.worker(config, message -> {
            if (message.offset() == LAST) {
                lastStarted.countDown();
                new CountDownLatch(1).await();
            }
        });
        queue.lease("-z", 1);
        assertThat(queue.nextRequest()).containsExactly("1-z+0");
        queue.lease("-a", 2, 3, 4, 6);
        queue.lease("-b", 7, 8, LAST);
        lastStarted.await();
        queue.respond(ConsumeResponse.newBuilder()
                .setSettled(SettleResponse.newBuilder().addResults(done("1-z"))));
        assertThat(queue.nextRequest()).containsExactly("2-a+2", "6-a+0", "7-b+1");
        return worker;
    }
}
