package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Failed;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.SettleResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.SharedFields;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a worker combines its acks, against a scripted server. */
@Timeout(30)
class AckRangesTest {

    private static final long LAST = 9;

    private final BlockingQueue<List<Settlement>> requests = new LinkedBlockingQueue<>();
    private final List<String> results = new CopyOnWriteArrayList<>();
    private final CountDownLatch lastStarted = new CountDownLatch(1);
    private volatile boolean acceptsRanges = true;
    private volatile StreamObserver<ConsumeResponse> stream;

    private final class Server extends MessageQueueServiceGrpc.MessageQueueServiceImplBase {
        @Override
        public StreamObserver<ConsumeRequest> consume(StreamObserver<ConsumeResponse> responses) {
            stream = responses;
            respond(ConsumeResponse.newBuilder()
                    .setReady(ConsumeReady.newBuilder()
                            .setAcceptsAckRanges(acceptsRanges)
                            .setHeartbeatInterval(Times.toProto(Duration.ofHours(1)))));
            return new StreamObserver<>() {
                @Override
                public void onNext(ConsumeRequest request) {
                    if (request.hasSettle()) {
                        requests.add(request.getSettle().getSettlementsList());
                    }
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    @Test
    void rangesEndAtGapsAndResponsesAndEachMessageGetsItsOwnResult() throws InterruptedException {
        try (FakeServer server = FakeServer.start(new Server().bindService());
                MqClient client =
                        MqClient.forAddress("localhost", server.port()).build()) {
            QueueWorker worker = sendRanges(client);

            SettleResult.Builder lost = SettleResult.newBuilder()
                    .setFailed(Failed.newBuilder()
                            .setCode(Status.Code.FAILED_PRECONDITION.value())
                            .setReason("LEASE_LOST"));
            respond(ConsumeResponse.newBuilder()
                    .setSettled(SettleResponse.newBuilder()
                            .addResults(done("2-a").addFollowingResults(lost).addFollowingResults(done("")))
                            .addResults(done("6-a"))
                            .addResults(done("7-b"))));

            WithRealBroker.eventually(() -> assertThat(results)
                    .containsExactly("1 DONE", "2 DONE", "3 LEASE_LOST", "4 DONE", "6 DONE", "7 DONE", "8 DONE"));
            worker.close(Duration.ZERO);
        }
    }

    @Test
    void rangesAreResentAsSingleAcksToAnOlderServer() throws InterruptedException {
        try (FakeServer server = FakeServer.start(new Server().bindService());
                MqClient client =
                        MqClient.forAddress("localhost", server.port()).build()) {
            QueueWorker worker = sendRanges(client);

            acceptsRanges = false;
            stream.onError(Status.UNAVAILABLE.asException());

            assertThat(nextRequest()).startsWith("2-a+0", "3-a+0", "4-a+0", "6-a+0", "7-b+0", "8-b+0");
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
        lease("-z", 1);
        assertThat(nextRequest()).containsExactly("1-z+0");
        lease("-a", 2, 3, 4, 6);
        lease("-b", 7, 8, LAST);
        lastStarted.await();
        respond(ConsumeResponse.newBuilder()
                .setSettled(SettleResponse.newBuilder().addResults(done("1-z"))));
        assertThat(nextRequest()).containsExactly("2-a+2", "6-a+0", "7-b+1");
        return worker;
    }

    private void lease(String tokenSuffix, long... offsets) {
        ReceiveResponse.Builder leased = ReceiveResponse.newBuilder()
                .setLease(Times.toProto(Duration.ofHours(1)))
                .setShared(SharedFields.newBuilder().setTopic("t").setTokenSuffix(tokenSuffix));
        for (long offset : offsets) {
            leased.addMessagesBuilder().setOffset(offset);
        }
        respond(ConsumeResponse.newBuilder().setLeased(leased));
    }

    private synchronized void respond(ConsumeResponse.Builder response) {
        stream.onNext(response.build());
    }

    private List<String> nextRequest() throws InterruptedException {
        return requests.take().stream()
                .map(each -> each.getToken() + "+" + each.getFollowingCount())
                .toList();
    }

    private static SettleResult.Builder done(String token) {
        return SettleResult.newBuilder().setToken(token).setState(io.mq.proto.DeliveryState.DONE);
    }
}
