package io.mq.web.forward;

import io.mq.core.broker.Broker;
import io.mq.core.cluster.Leadership;
import io.mq.web.resource.AccessResource;
import io.mq.web.resource.ClusterResource;
import io.mq.web.resource.QueueResource;
import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.PreMatching;
import jakarta.ws.rs.core.PathSegment;
import jakarta.ws.rs.ext.Provider;
import java.net.URI;
import java.util.List;
import java.util.Set;

/** Reroutes requests that another node must serve to {@link ForwardedResource}. */
@Provider
@PreMatching
@Priority(ForwardingFilter.BEFORE_READING)
public class ForwardingFilter implements ContainerRequestFilter {

    /** Runs before the filters that normalize a request, so that the leader receives what the client sent. */
    static final int BEFORE_READING = Priorities.HEADER_DECORATOR - 1;

    /** The request property with the original path and query. */
    static final String TARGET = "io.mq.web.target";

    /** The request property with the {@link Leadership} of the shard whose leader must serve the request. */
    static final String LEADERSHIP = "io.mq.web.leadership";

    /** The path segment that precedes a group name. */
    private static final String GROUPS = "groups";

    /** The path segments below a topic for publishing, reading, searching, queues and scheduled messages. */
    private static final Set<String> MESSAGES = Set.of("messages", "partitions", "tail", GROUPS, "scheduled");

    /** The first path segments of requests that every node serves locally. */
    private static final Set<String> LOCAL_PATHS = Set.of(
            "node", "health", "endpoints", "overview", "history", "events", ClusterResource.PATH, AccessResource.PATH);

    /** The methods that {@link ForwardedResource} supports. Other methods are rejected locally. */
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE");

    @Inject
    private Broker broker;

    @Override
    public void filter(ContainerRequestContext request) {
        Leadership leadership = leadership(request.getUriInfo().getPathSegments());
        if (!leadership.isLeading()
                && METHODS.contains(request.getMethod())
                && isForLeader(request.getUriInfo().getPath())) {
            request.setProperty(LEADERSHIP, leadership);
            URI base = request.getUriInfo().getBaseUri();
            request.setProperty(TARGET, target(request.getUriInfo().getRequestUri()));
            request.setRequestUri(base, base.resolve(ForwardedResource.PATH));
        }
    }

    private Leadership leadership(List<PathSegment> path) {
        boolean isOfMessages = path.size() > 2
                && path.get(0).getPath().equals("topics")
                && MESSAGES.contains(path.get(2).getPath());
        // An explanation mentions the group's members, which only the group coordinator knows.
        if (isOfMessages && path.size() > 4 && path.get(4).getPath().equals(QueueResource.EXPLAIN)) {
            return broker.groupCoordinator(path.get(3).getPath());
        }
        if (isOfMessages && broker.takesMessagesAnywhere()) {
            return Leadership.ALONE;
        }
        boolean isOfGroup = path.size() > 1 && path.get(0).getPath().equals(GROUPS);
        return isOfGroup ? broker.groupCoordinator(path.get(1).getPath()) : broker.leadership();
    }

    /** @param path the request path, relative to the API's base path */
    static boolean isForLeader(String path) {
        String bare = path.startsWith("/") ? path.substring(1) : path;
        int end = bare.indexOf('/');
        return !LOCAL_PATHS.contains(end < 0 ? bare : bare.substring(0, end));
    }

    static String target(URI request) {
        return request.getRawQuery() == null
                ? request.getRawPath()
                : request.getRawPath() + "?" + request.getRawQuery();
    }
}
