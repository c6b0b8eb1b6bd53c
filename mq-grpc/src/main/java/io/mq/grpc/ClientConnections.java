package io.mq.grpc;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.mq.core.session.ClientConnection;

/** Gives each connection the {@link ClientConnection} by which it counts against its users' quotas. */
final class ClientConnections extends ServerTransportFilter {

    private static final Attributes.Key<ClientConnection> KEY = Attributes.Key.create("mq-client-connection");

    static ClientConnection of(ServerCall<?, ?> call) {
        return call.getAttributes().get(KEY);
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder().set(KEY, new ClientConnection()).build();
    }

    @Override
    public void transportTerminated(Attributes attributes) {
        // A connection whose handshake has failed was never ready.
        ClientConnection connection = attributes == null ? null : attributes.get(KEY);
        if (connection != null) {
            connection.close();
        }
    }
}
