package io.mq.grpc.auth;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import io.mq.core.broker.client.ClientRegistry;
import io.mq.core.session.auth.ProvenPasswords;
import io.mq.core.session.quota.ClientConnection;
import io.mq.grpc.flow.OutboundFlowInterceptor;
import io.mq.grpc.transport.LingerLimit;
import java.util.Optional;

/** Gives each connection its state for quotas, the login throttles and the list of clients. */
public final class ClientConnections extends ServerTransportFilter {

    private static final Attributes.Key<ClientConnection> KEY = Attributes.Key.create("mq-client-connection");

    static final Attributes.Key<ProvenPasswords> PASSWORDS = Attributes.Key.create("mq-proven-passwords");

    private static final Attributes.Key<Optional<ConnectionLoginThrottle>> LOGIN_THROTTLE =
            Attributes.Key.create("mq-guess-watch");
    private static final Attributes.Key<Optional<ListedConnection>> LISTED =
            Attributes.Key.create("mq-listed-connection");

    private final OutboundFlowInterceptor outboundFlows;
    private final ClientRegistry registry;

    public ClientConnections(OutboundFlowInterceptor outboundFlows, ClientRegistry registry) {
        this.outboundFlows = outboundFlows;
        this.registry = registry;
    }

    /** Returns the connection's login throttle, or empty if the connection closed before it became ready. */
    static Optional<ConnectionLoginThrottle> loginThrottleOf(ServerCall<?, ?> call) {
        return call.getAttributes().get(LOGIN_THROTTLE);
    }

    /** Returns empty if the connection closed before it became ready. */
    static Optional<ListedConnection> listed(ServerCall<?, ?> call) {
        return call.getAttributes().get(LISTED);
    }

    static ClientConnection of(ServerCall<?, ?> call) {
        return call.getAttributes().get(KEY);
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        outboundFlows.socket(attributes).ifPresent(LingerLimit::applyTo);
        return attributes.toBuilder()
                .set(KEY, new ClientConnection())
                .set(PASSWORDS, new ProvenPasswords())
                .set(LOGIN_THROTTLE, outboundFlows.socket(attributes).map(ConnectionLoginThrottle::new))
                .set(LISTED, outboundFlows.socket(attributes).map(socket -> new ListedConnection(registry, socket)))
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
