package io.mq.bench.neighbours;

import io.grpc.ManagedChannel;
import io.mq.bench.pace.FixedRate;
import io.mq.bench.server.Endpoint;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import java.util.concurrent.atomic.LongAdder;

/** A misbehaving client that repeats one action at a fixed rate, using one connection and its own topic. */
abstract class PacedNeighbour implements BadNeighbour {

    private final ManagedChannel channel;
    private final int perSecond;
    private final LongAdder acts = new LongAdder();
    private final Thread thread = new Thread(this::run, "bad-neighbour");
    private volatile boolean isClosing;

    PacedNeighbour(Endpoint server, String topic, int perSecond) {
        this(server, topic, perSecond, server);
    }

    /**
     * Connects to the server and creates the topic with the credentials in {@code server}.
     *
     * @param self the endpoint and credentials for the misbehaving calls
     */
    PacedNeighbour(Endpoint server, String topic, int perSecond, Endpoint self) {
        this.channel = self.connect();
        // Connect now instead of on the first call, so that the handshake is not part of the measurement.
        channel.getState(true);
        this.perSecond = perSecond;
        ManagedChannel allowed = server.connect();
        var unused = MessageQueueServiceGrpc.newBlockingStub(allowed)
                .createTopic(CreateTopicRequest.newBuilder().setName(topic).build());
        allowed.shutdownNow();
    }

    final MessageQueueServiceStub calls() {
        return MessageQueueServiceGrpc.newStub(channel);
    }

    /** Performs one misbehaving action. Always called on the same thread. */
    abstract void act();

    @Override
    public final void begin() {
        thread.start();
    }

    private void run() {
        FixedRate rate = new FixedRate(perSecond);
        while (!isClosing) {
            rate.awaitNext();
            act();
            acts.increment();
        }
    }

    @Override
    public long acts() {
        return acts.sum();
    }

    @Override
    public final void close() {
        isClosing = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        channel.shutdownNow();
    }
}
