package io.mq.web.forward;

import io.mq.core.broker.Broker;
import io.mq.core.cluster.Leadership;
import io.mq.web.request.BasePaths;
import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.ext.Provider;
import java.net.URI;
import java.util.Set;

/** Reroutes requests that another node must serve to {@link ForwardedResource}. */
@Provider
@PreMatching
@Priority(ForwardingFilter.BEFORE_READING)
public class ForwardingFilter implements ContainerRequestFilter {

    /** Runs before the filters that normalize a request, so that the leader receives what the client sent. */
    static final int BEFORE_READING = Priorities.HEADER_DECORATOR - 1;

    /** The request property with the original path and query, without the context root. */
    static final String TARGET = "io.mq.web.target";

    /** The request property with the {@link Leadership} of the shard whose leader must serve the request. */
    static final String LEADERSHIP = "io.mq.web.leadership";

    /** The methods that {@link ForwardedResource} supports. Other methods are rejected locally. */
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE");

    @Inject
    private Broker broker;

    @Override
    public void filter(ContainerRequestContext request) {
        Leadership leadership =
                broker.router().route(RestOperations.of(request.getUriInfo().getPath(false)));
        if (!leadership.isLeading() && METHODS.contains(request.getMethod())) {
            request.setProperty(LEADERSHIP, leadership);
            URI base = request.getUriInfo().getBaseUri();
            request.setProperty(
                    TARGET,
                    BasePaths.withinApplication(
                            target(request.getUriInfo().getRequestUri()), BasePaths.contextRoot(base)));
            request.setRequestUri(base, base.resolve(ForwardedResource.PATH));
        }
    }

    static String target(URI request) {
        return request.getRawQuery() == null
                ? request.getRawPath()
                : request.getRawPath() + "?" + request.getRawQuery();
    }
}
