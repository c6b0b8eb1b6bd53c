package io.mq.web.forward;

import io.mq.core.broker.client.ClientInfo;
import io.mq.core.cluster.Leadership;
import io.mq.core.config.RequestOrigin;
import io.mq.core.session.Session;
import io.mq.core.session.auth.ForwardedCaller;
import io.mq.web.request.BasePaths;
import io.mq.web.request.ExtraParameters;
import io.mq.web.request.OriginAttribute;
import io.mq.web.resource.Responder;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.OPTIONS;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Proxies a request to another node. Clients cannot call this resource; {@link ForwardingFilter} routes requests here.
 */
@Path(ForwardedResource.PATH)
@RequestScoped
@Consumes(MediaType.WILDCARD)
@Produces(MediaType.WILDCARD)
@ExtraParameters("")
public class ForwardedResource {

    static final String PATH = "forwarded";

    @Inject
    private HttpForwarderBean leader;

    @Inject
    private Session session;

    @Inject
    private Responder responder;

    @GET
    public CompletionStage<Response> get(@Context ContainerRequestContext request) throws IOException {
        return forward(request);
    }

    @OPTIONS
    public CompletionStage<Response> options(@Context ContainerRequestContext request) throws IOException {
        return forward(request);
    }

    @DELETE
    public CompletionStage<Response> delete(@Context ContainerRequestContext request) throws IOException {
        return forward(request);
    }

    @POST
    public CompletionStage<Response> post(@Context ContainerRequestContext request) throws IOException {
        return forward(request);
    }

    @PUT
    public CompletionStage<Response> put(@Context ContainerRequestContext request) throws IOException {
        return forward(request);
    }

    @PATCH
    public CompletionStage<Response> patch(@Context ContainerRequestContext request) throws IOException {
        return forward(request);
    }

    private CompletionStage<Response> forward(ContainerRequestContext request) throws IOException {
        Object target = request.getProperty(ForwardingFilter.TARGET);
        if (target == null) {
            throw new NotFoundException();
        }
        Leadership leadership = (Leadership) request.getProperty(ForwardingFilter.LEADERSHIP);
        URI base = request.getUriInfo().getBaseUri();
        byte[] body = request.getEntityStream().readAllBytes();
        RequestOrigin origin = (RequestOrigin) request.getProperty(OriginAttribute.NAME);
        return responder
                .after(leader.send(
                        new HttpForwarder.Request(request.getMethod(), target.toString(), headers(request), body),
                        leadership,
                        responder.exchange()))
                .<Response>thenCompose(leaderResponse -> {
                    if (leaderResponse.body().length() < 0
                            || leaderResponse.body().length() > ForwardedBody.HELD_BYTES) {
                        responder.exchange().responseMemory().resize(ForwardedBody.HELD_BYTES);
                    }
                    return responder.stream(head(leaderResponse, base, origin), leaderResponse.body());
                })
                // JAX-RS would log a stack trace when it writes the error to a client that has left.
                .exceptionallyCompose(failure -> responder.exchange().isClosed()
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Returns the headers to forward. For an authenticated request, they include the caller's identity. */
    private Map<String, List<String>> headers(ContainerRequestContext request) {

        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(request.getHeaders());
        session.forwardedCaller().ifPresent(caller -> headers.put(ForwardedCaller.HEADER, List.of(caller)));
        session.clientCall()
                .ifPresent(call ->
                        headers.put(ClientInfo.HEADER, List.of(call.client().toHeader())));
        return headers;
    }

    private static Response.ResponseBuilder head(
            HttpForwarder.LeaderResponse leaderResponse, URI base, RequestOrigin origin) {
        Response.ResponseBuilder response = Response.status(leaderResponse.status());
        leaderResponse
                .headers()
                .forEach((name, values) -> values.forEach(value -> response.header(
                        name,
                        name.equalsIgnoreCase(HttpHeaders.LOCATION)
                                ? origin.external(URI.create(localLocation(
                                        value, leaderResponse.leader().contextRoot(), base)))
                                : value)));
        return response;
    }

    /** Rewrites a Location header to point to this node, because the client may be unable to reach the leader. */
    static String localLocation(String location, String leaderContextRoot, URI base) {
        String path = BasePaths.withinApplication(URI.create(location).getRawPath(), leaderContextRoot);
        return base.resolve(BasePaths.contextRoot(base) + path).toString();
    }
}
