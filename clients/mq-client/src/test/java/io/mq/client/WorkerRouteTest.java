package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Heartbeat;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceImplBase;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when a worker leaves a server that is no longer on its route. */
@Tag("slow")
class WorkerRouteTest {

    /** Accepts streams, and sends nothing more by itself. */
    private static final class Accepting extends MessageQueueServiceImplBase {
        volatile StreamObserver<ConsumeResponse> stream;

        @Override
        public StreamObserver<ConsumeRequest> consume(StreamObserver<ConsumeResponse> responses) {
            responses.onNext(ConsumeResponse.newBuilder()
                    .setReady(ConsumeReady.newBuilder()
                            .setHeartbeatInterval(
                                    com.google.protobuf.Duration.newBuilder().setSeconds(3600)))
                    .build());
            stream = responses;
            return new StreamObserver<>() {
                @Override
                public void onNext(ConsumeRequest request) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }

    /** The client waits only 0.5 s for a leader or a response, so a busy machine may need several attempts. */
    @Test
    void workerStaysWithAServerThatRespondsAndLeavesASilentOne() {
        await().atMost(Duration.ofMinutes(2))
                .pollInSameThread()
                .ignoreExceptionsMatching(failure -> failure instanceof ConditionTimeoutException
                        || Status.fromThrowable(failure).getCode() == Status.Code.CANCELLED)
                .untilAsserted(WorkerRouteTest::changeRouteTwice);
    }

    private static void changeRouteTwice() {
        FakeLeaderService leaders = new FakeLeaderService();
        Accepting former = new Accepting();
        Accepting others = new Accepting();
        try (FakeServer bootstrap = FakeServer.start(others.bindService(), leaders.bindService());
                FakeServer first = FakeServer.start(former.bindService());
                FakeServer next = FakeServer.start(others.bindService());
                MqClient client =
                        MqClient.forAddresses(List.of(bootstrap.address())).build()) {
            leaders.setLeader(first.address());
            QueueWorker worker = client.worker(WorkerConfig.group("g", "t").build(), message -> {});
            assertThat(first.calls("Consume")).isOne();

            leaders.setLeader("");
            await().during(Duration.ofSeconds(1)).until(() -> {
                former.stream.onNext(ConsumeResponse.newBuilder()
                        .setHeartbeat(Heartbeat.getDefaultInstance())
                        .build());
                return others.stream == null;
            });

            await().pollInterval(Duration.ofMillis(200)).until(() -> {
                leaders.setLeader(next.address());
                return next.calls("Consume") > 0;
            });
            worker.close();
        }
    }
}
