package io.mq.grpc.auth;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.mq.core.session.ClientConnection;
import io.mq.grpc.flow.OutboundFlowInterceptor;
import java.util.Optional;

/** Attaches authentication state to each connection: a {@link ClientConnection} and a {@link ConnectionLoginThrottle}. */
public final class ClientConnections extends ServerTransportFilter {

    private static final Attributes.Key<ClientConnection> KEY = Attributes.Key.create("mq-client-connection");

    private static final Attributes.Key<Optional<ConnectionLoginThrottle>> LOGIN_THROTTLE =
            Attributes.Key.create("mq-guess-watch");

    private final OutboundFlowInterceptor outboundFlows;

    public ClientConnections(OutboundFlowInterceptor outboundFlows) {
        this.outboundFlows = outboundFlows;
    }

    /** Returns the connection's login throttle, or empty if the connection closed before it became ready. */
    static Optional<ConnectionLoginThrottle> loginThrottleOf(ServerCall<?, ?> call) {
        return call.getAttributes().get(LOGIN_THROTTLE);
    }

    static ClientConnection of(ServerCall<?, ?> call) {
        return call.getAttributes().get(KEY);
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder()
                .set(KEY, new ClientConnection())
                .set(LOGIN_THROTTLE, outboundFlows.socket(attributes).map(ConnectionLoginThrottle::new))
                .build();
    }

    @Override
    public void transportTerminated(Attributes attributes) {
        // The attributes are missing if the handshake failed, because {@code transportReady} never ran.
        ClientConnection connection = attributes == null ? null : attributes.get(KEY);
        if (connection != null) {
            connection.close();
        }
    }
}
