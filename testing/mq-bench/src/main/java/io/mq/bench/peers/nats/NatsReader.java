package io.mq.bench.peers.nats;

import io.mq.bench.peers.broker.Deliveries;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.JetStreamApiException;
import io.nats.client.PushSubscribeOptions;
import java.io.Closeable;
import java.io.IOException;

/** Reads with an ordered push consumer, which is JetStream's fastest kind because it sends no pull requests or acks. */
final class NatsReader implements Closeable {

    private final Connection connection;

    private NatsReader(Connection connection) {
        this.connection = connection;
    }

    static NatsReader start(String subject, Connection connection, Deliveries deliveries) throws IOException {
        Dispatcher dispatcher = connection.createDispatcher();
        PushSubscribeOptions ordered =
                PushSubscribeOptions.builder().ordered(true).build();
        try {
            connection
                    .jetStream()
                    .subscribe(subject, dispatcher, message -> deliveries.delivered(message.getData()), false, ordered);
        } catch (JetStreamApiException e) {
            throw new IOException("cannot subscribe to NATS: " + e, e);
        }
        return new NatsReader(connection);
    }

    @Override
    public void close() {
        NatsBrokerClient.close(connection);
    }
}
