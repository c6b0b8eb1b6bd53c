package io.mq.core.session;

import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.broker.client.ClientDescription;
import io.mq.core.broker.client.ClientListing;
import io.mq.core.broker.client.Clients;
import io.mq.core.broker.client.FlowDescription;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link Session} that lists and closes the network connections of clients. */
public final class ClientsSession {

    private final Session session;
    private final Clients clients;
    private final Authorizer authorizer;

    ClientsSession(Session session, Clients clients) {
        this.session = session;
        this.clients = clients;
        this.authorizer = session.authorizer();
    }

    /** Lists all connections, without the flows whose topic or group is hidden from the caller. */
    public CompletableFuture<ClientListing> list() {
        session.cluster().requireVisible();
        return clients.list()
                .thenApply(all -> new ClientListing(
                        all.clients().stream()
                                .map(client -> client.restrictedTo(this::isVisible))
                                .toList(),
                        all.silentNodes()));
    }

    private boolean isVisible(FlowDescription flow) {
        return authorizer.sees(Kind.TOPIC, flow.topic())
                && (flow.group().isEmpty() || authorizer.sees(Kind.GROUP, flow.group()));
    }

    public CompletableFuture<Void> disconnect(String id) {
        authorizer.require(Operation.ALTER, Kind.CLUSTER, Resource.CLUSTER.name(), "close connections");
        return clients.list().thenCompose(all -> {
            ClientDescription client = all.require(id);
            // The id means nothing once the connection is gone, so the audit log also says whose it was.
            String object = "connection %s from %s%s"
                    .formatted(
                            id,
                            client.user().isEmpty() ? "" : client.user() + "@",
                            client.info().address());
            return session.audited(
                    "close",
                    object,
                    Detail.of(
                            "topics",
                            client.flows().stream()
                                    .map(FlowDescription::topic)
                                    .distinct()
                                    .toList()),
                    () -> clients.disconnect(client.info()));
        });
    }
}
