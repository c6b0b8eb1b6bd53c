package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.mq.client.internal.support.Times;
import io.mq.proto.ConsumeReady;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Drained;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.Settlement;
import io.mq.proto.SharedFields;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a receiver gives up its credit, against a scripted server. */
@Timeout(120)
class ReceiverRewindTest {
    private final BlockingQueue<ConsumeRequest> requests = new LinkedBlockingQueue<>();
    private final FakeServer server = FakeServer.start(new Server().bindService());
    private final MqClient client =
            MqClient.forAddress("localhost", server.port()).build();
    private volatile StreamObserver<ConsumeResponse> stream;

    private final class Server extends MessageQueueServiceGrpc.MessageQueueServiceImplBase {
        @Override
        public StreamObserver<ConsumeRequest> consume(StreamObserver<ConsumeResponse> responses) {
            stream = responses;
            respond(ConsumeResponse.newBuilder()
                    .setReady(ConsumeReady.newBuilder().setHeartbeatInterval(Times.toProto(Duration.ofHours(1)))));

            return new StreamObserver<>() {
                @Override
                public void onNext(ConsumeRequest request) {
                    requests.add(request);
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    @AfterEach
    void close() {
        stream.onError(Status.NOT_FOUND.asException());
        client.close();
        server.close();
    }

    @Test
    void messagesThatArriveDuringTheDrainAreReleasedAfterIt() throws InterruptedException {
        QueueReceiver receiver = receiverWithCredit(ReceiverConfig.group("g", "t"));

        receiver.releasePrefetched();
        assertThat(requests.take().getCredit().getRevoke()).isTrue();
        assertThat(requests.take().hasDrain()).isTrue();
        lease(1);
        lease(2);
        respond(ConsumeResponse.newBuilder().setDrained(Drained.getDefaultInstance()));

        assertThat(requests.take().getSettle().getSettlementsList())
                .extracting(Settlement::getToken)
                .containsExactly("2", "1");
    }

    /** Poison isolation would otherwise delay each of its messages by a second. */
    @Test
    void receiverThatHoldsARedeliveryDrainsAsSoonAsItWaits() throws InterruptedException {
        QueueReceiver receiver = receiverWithCredit(ReceiverConfig.group("g", "t"));
        lease(1, 2);
        await().until(() -> receiver.pollBuffered().isPresent());

        new Thread(new FutureTask<>(() -> receiver.poll(Duration.ofHours(1)))).start();

        assertThat(requests.take().hasDrain()).isTrue();
    }

    private QueueReceiver receiverWithCredit(ReceiverConfig.Builder config) throws InterruptedException {
        QueueReceiver receiver = client.receiver(config.build());
        assertThat(receiver.pollBuffered()).isEmpty();
        assertThat(requests.take().hasInit()).isTrue();
        assertThat(requests.take().hasCredit()).isTrue();
        return receiver;
    }

    private void lease(long offset) {
        lease(offset, 1);
    }

    private void lease(long offset, int attempt) {
        ReceiveResponse.Builder leased = ReceiveResponse.newBuilder()
                .setLease(Times.toProto(Duration.ofHours(1)))
                .setShared(SharedFields.newBuilder().setTopic("t"));
        leased.addMessagesBuilder().setOffset(offset).setDeliveryAttempt(attempt);
        respond(ConsumeResponse.newBuilder().setLeased(leased));
    }

    private synchronized void respond(ConsumeResponse.Builder response) {
        stream.onNext(response.build());
    }
}
