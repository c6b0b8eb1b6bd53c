package io.mq.web.resource;

import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerHealth;
import io.mq.core.broker.BrokerStatus;
import io.mq.core.broker.shard.RecoverySummary;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.session.Session;
import io.mq.core.tls.NodeTls;
import io.mq.web.representation.ClusterJson.MemoryShare;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** Reports this node's status, endpoints and health. */
@Path("/")
@RequestScoped
@Produces(MediaType.APPLICATION_JSON)
public class NodeResource {

    @Inject
    private Broker broker;

    @Inject
    private Session session;

    @Inject
    private NodeTls tls;

    /** @param grpc host and port; absent while the node is starting */
    public record Endpoints(String nodeId, String version, String grpc, boolean grpcTls, String historyId) {}

    public record Health(boolean live, boolean ready, List<String> problems, List<String> warnings) {}

    /** Statistics of the journal replay at the last start. */
    public record Recovery(long commands, long bytes, double milliseconds) {}

    public record Node(
            String nodeId,
            String version,
            String dataDirectory,
            String historyId,
            Recovery recovery,
            double checkpointAgeSeconds,
            long replayableJournalBytes,
            long usableDiskBytes,
            int subscriptions,
            List<MemoryShare> memory,
            Health health,
            List<String> warnings) {}

    @GET
    @Path("node")
    public Node node() {
        session.cluster().requireVisible();
        BrokerStatus status = broker.status();
        RecoverySummary recovery = status.recovery();
        return new Node(
                status.nodeId(),
                status.version(),
                status.dataDirectory().toString(),
                session.historyId().orElse(null),
                new Recovery(recovery.commands(), recovery.bytes(), recovery.nanos() / 1e6),
                status.checkpointAge().toMillis() / 1000.0,
                status.replayableJournalBytes(),
                status.usableDiskBytes(),
                status.subscriptions(),
                MemoryShare.all(status.resources()),
                show(status.health()),
                status.warnings());
    }

    /** Lets a client that has only the HTTP address discover the gRPC address. Any user may call it. */
    @GET
    @Path("endpoints")
    public Endpoints endpoints(@Context HttpServletRequest request, @Context UriInfo uri) {
        session.requireUser();
        BrokerStatus status = broker.status();
        String grpc = reachable(
                        status.grpcAddresses(),
                        request.getLocalAddr(),
                        uri.getBaseUri().getHost())
                .orElse(null);
        return new Endpoints(
                status.nodeId(),
                status.version(),
                grpc,
                tls.forClients().isPresent(),
                session.historyId().orElse(null));
    }

    /**
     * Returns the gRPC address to give to a client. Prefers the host name from the client's HTTP request, because the
     * client can reach that name and it matches the certificate. This works only if gRPC also listens on the IP address
     * that received the request. Otherwise returns gRPC's first listen address.
     */
    static Optional<String> reachable(List<InetSocketAddress> listening, String reached, String requestHost) {
        return listening.stream()
                .filter(each -> requestHost != null
                        && (each.getAddress().isAnyLocalAddress()
                                || each.getAddress().getHostAddress().equals(reached)))
                .map(each -> requestHost + ":" + each.getPort())
                .findFirst()
                .or(() -> listening.stream()
                        .map(each -> new HostAndPort(each.getHostString(), each.getPort()).toString())
                        .findFirst());
    }

    /**
     * Returns the node's health. Needs no credentials, but lists the problems only to callers with permission to
     * describe the cluster.
     */
    @GET
    @Path("health")
    public Response health() {
        BrokerHealth health = broker.status().health();
        return Response.status(health.isReady() ? Response.Status.OK : Response.Status.SERVICE_UNAVAILABLE)
                .entity(
                        session.cluster().isVisible()
                                ? show(health)
                                : new Health(health.isLive(), health.isReady(), List.of(), null))
                .build();
    }

    private Health show(BrokerHealth health) {
        List<String> warnings = broker.status().warnings();
        return new Health(health.isLive(), health.isReady(), health.problems(), warnings.isEmpty() ? null : warnings);
    }
}
