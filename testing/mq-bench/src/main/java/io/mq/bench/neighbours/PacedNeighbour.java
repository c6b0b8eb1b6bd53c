package io.mq.bench.neighbours;

import io.grpc.ManagedChannel;
import io.mq.bench.server.Endpoint;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;

/** A misbehaving client that repeats one action at a fixed rate, using one connection and its own topic. */
abstract class PacedNeighbour implements BadNeighbour {

    private final ManagedChannel channel;
    private final int perSecond;
    private Pace pace;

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
        pace = Pace.start(perSecond, this::act);
    }

    @Override
    public long acts() {
        return pace.acts();
    }

    @Override
    public final void close() {
        if (pace != null) {
            pace.close();
        }
        channel.shutdownNow();
    }
}
