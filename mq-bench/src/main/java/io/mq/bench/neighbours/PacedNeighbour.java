package io.mq.bench.neighbours;

import io.grpc.ManagedChannel;
import io.mq.bench.server.Endpoint;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;

/** Does one and the same thing so many times a second, on one connection and for a topic of its own. */
abstract class PacedNeighbour implements BadNeighbour {

    private final ManagedChannel channel;
    private final int perSecond;
    private Pace pace;

    PacedNeighbour(Endpoint server, String topic, int perSecond) {
        this(server, topic, perSecond, server);
    }

    /** @param self how it comes to the server once its topic is there */
    PacedNeighbour(Endpoint server, String topic, int perSecond, Endpoint self) {
        this.channel = self.connect();
        // A channel connects at its first call unless it is asked to, and the handshake is not what is measured.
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

    /** What it does, each time on the same thread. */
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
