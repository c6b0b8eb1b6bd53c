package io.mq.bench.latency;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.mq.bench.pace.FixedRate;
import io.mq.bench.peers.broker.Acknowledgements;
import io.mq.bench.server.Endpoint;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.proto.PingRequest;
import io.mq.proto.PublishRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.SubscribeRequest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;

/**
 * Runs one {@link FixedRate} producer and one subscriber on separate connections, and measures their latency.
 *
 * <p>Not thread-safe.
 */
public final class PacedTraffic implements Closeable {

    /** Longer than any stall of a slow disk. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

    private final String topic;
    private final int perSecond;
    private final int bytes;
    private final ManagedChannel producer;
    private final ManagedChannel consumer;
    private final MessageQueueServiceStub publisher;
    private final Acknowledgements responses = new Acknowledgements();
    private long calls;

    /** The histograms of the current measurement, or null between measurements. */
    private volatile Latencies current;

    private volatile boolean isClosing;
    private volatile Throwable failure;

    /**
     * Creates the topic and subscribes to it.
     *
     * @param perSecond the publish rate in messages per second
     * @param bytes the payload size, at least 8
     */
    public PacedTraffic(Endpoint server, String topic, int perSecond, int bytes) {
        this.topic = topic;
        this.perSecond = perSecond;
        this.bytes = bytes;
        this.producer = server.connect();
        this.consumer = server.connect();
        this.publisher = MessageQueueServiceGrpc.newStub(producer);
        MessageQueueServiceGrpc.newBlockingStub(producer)
                .createTopic(CreateTopicRequest.newBuilder().setName(topic).build());
        MessageQueueServiceGrpc.newStub(consumer)
                .subscribe(
                        SubscribeRequest.newBuilder()
                                .setTopic(topic)
                                .setStart(StartPosition.newBuilder().setLatest(true))
                                .build(),
                        new Delivered());
    }

    /**
     * Publishes for the given duration without recording latencies.
     *
     * @throws IOException if a call fails
     */
    public void warmUp(Duration duration) throws IOException {
        publish(duration);
    }

    /**
     * Publishes for the given duration and returns the recorded latencies.
     *
     * @throws IOException if a call fails
     */
    public Latencies measure(Duration duration) throws IOException {
        Latencies latencies = new Latencies();
        current = latencies;
        publish(duration);
        current = null;
        return latencies;
    }

    /** Calls Ping instead of Publish, with the same rate, payload size and connection. */
    void echo(Duration duration) throws IOException {
        var admin = AdminServiceGrpc.newStub(producer);
        PingRequest ping = PingRequest.newBuilder()
                .setPayload(ByteString.copyFrom(new byte[bytes]))
                .build();
        pace(duration, due -> admin.ping(ping, new Acknowledged<>(due)));
    }

    /** Waits until every call has been answered, so that a backlog does not spill into the next measurement. */
    void awaitResponses() throws IOException, InterruptedException {
        responses.await(calls, RESPONSE_TIMEOUT);
    }

    private void publish(Duration duration) throws IOException {
        pace(duration, due -> publisher.publish(message(due), new Acknowledged<>(due)));
    }

    private void pace(Duration duration, LongConsumer call) throws IOException {
        FixedRate rate = new FixedRate(perSecond);
        long count = rate.countIn(duration);
        for (long i = 0; i < count && failure == null; i++) {
            call.accept(rate.awaitNext());
            calls++;
        }
        if (failure != null) {
            throw new IOException("a call failed: " + failure, failure);
        }
    }

    private PublishRequest message(long due) {
        ByteBuffer payload = ByteBuffer.allocate(bytes).putLong(0, due);
        return PublishRequest.newBuilder()
                .setTopic(topic)
                .setPayload(ByteString.copyFrom(payload))
                .build();
    }

    private static void record(Histogram histogram, long due) {
        histogram.recordValue(System.nanoTime() - due);
    }

    private void failed(Throwable why) {
        if (!isClosing) {
            failure = why;
            responses.failed(why);
        }
    }

    @Override
    public void close() {
        isClosing = true;
        producer.shutdownNow();
        consumer.shutdownNow();
    }

    private final class Acknowledged<A> implements StreamObserver<A> {

        private final long due;

        Acknowledged(long due) {
            this.due = due;
        }

        @Override
        public void onNext(A response) {
            responses.acknowledged();
            Latencies latencies = current;
            if (latencies != null) {
                record(latencies.acknowledged(), due);
            }
        }

        @Override
        public void onError(Throwable t) {
            failed(t);
        }

        @Override
        public void onCompleted() {}
    }

    private final class Delivered implements StreamObserver<Message> {

        @Override
        public void onNext(Message message) {
            Latencies latencies = current;
            if (latencies != null) {
                record(
                        latencies.delivered(),
                        message.getPayload().asReadOnlyByteBuffer().getLong(0));
            }
        }

        @Override
        public void onError(Throwable t) {
            failed(t);
        }

        @Override
        public void onCompleted() {}
    }
}
