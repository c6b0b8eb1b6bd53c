package io.mq.bench.scale;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.mq.bench.server.Endpoint;
import io.mq.proto.ConsumeInit;
import io.mq.proto.ConsumeRequest;
import io.mq.proto.ConsumeResponse;
import io.mq.proto.Credit;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Idle consumers on a topic that receives no messages. Each consumer is a separate Consume stream that belongs to no
 * group and grants the Java client's default credit. Several streams share a connection, as they would in an
 * application.
 */
final class IdleSubscriptions implements Closeable {

    /** A generous timeout, far above the time needed to open all subscriptions on two busy cores. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(60);

    private static final long CREDIT_BYTES = 8 << 20;
    private static final long CREDIT_MESSAGES = 100_000;

    private final List<ManagedChannel> connections = new ArrayList<>();
    private final CountDownLatch opening;
    private volatile Throwable failure;

    private IdleSubscriptions(int count) {
        this.opening = new CountDownLatch(count);
    }

    /**
     * Opens the subscriptions and waits until each has received its partition assignment.
     *
     * @param topic a topic with one partition
     * @param connectionsMax the maximum number of connections that the subscriptions share
     * @throws IOException if a subscription is rejected
     */
    static IdleSubscriptions open(Endpoint server, String topic, int count, int connectionsMax)
            throws IOException, InterruptedException {
        IdleSubscriptions opened = new IdleSubscriptions(count);
        try {
            for (int i = 0; i < Math.min(count, connectionsMax); i++) {
                opened.connections.add(server.connect());
            }
            for (int i = 0; i < count; i++) {
                opened.subscribe(opened.connections.get(i % opened.connections.size()), topic);
            }
            opened.awaitOpen(count);
            return opened;
        } catch (IOException | InterruptedException e) {
            opened.close();
            throw e;
        }
    }

    private void subscribe(ManagedChannel connection, String topic) {
        StreamObserver<ConsumeRequest> requests =
                MessageQueueServiceGrpc.newStub(connection).consume(new Subscription());
        requests.onNext(ConsumeRequest.newBuilder()
                .setInit(ConsumeInit.newBuilder().addTopics(topic))
                .build());
        requests.onNext(ConsumeRequest.newBuilder()
                .setCredit(Credit.newBuilder().setBytes(CREDIT_BYTES).setMessages(CREDIT_MESSAGES))
                .build());
    }

    private void awaitOpen(int count) throws IOException, InterruptedException {
        boolean isOpen = opening.await(OPEN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        requireOpen();
        if (!isOpen) {
            throw new IOException("%,d of %,d subscriptions are open after %s"
                    .formatted(count - opening.getCount(), count, OPEN_TIMEOUT));
        }
    }

    /** @throws IOException if any subscription has ended, which invalidates the measurement */
    void requireOpen() throws IOException {
        if (failure != null) {
            throw new IOException("a subscription ended: " + failure, failure);
        }
    }

    @Override
    public void close() {
        connections.forEach(ManagedChannel::shutdownNow);
    }

    private final class Subscription implements StreamObserver<ConsumeResponse> {

        @Override
        public void onNext(ConsumeResponse response) {
            if (response.hasAssigned()) {
                opening.countDown();
            }
        }

        @Override
        public void onError(Throwable t) {
            failure = t;
            // Release the latch, so that the caller sees the failure without waiting for the other subscriptions.
            while (opening.getCount() > 0) {
                opening.countDown();
            }
        }

        @Override
        public void onCompleted() {
            onError(new IOException("the server has ended the stream"));
        }
    }
}
