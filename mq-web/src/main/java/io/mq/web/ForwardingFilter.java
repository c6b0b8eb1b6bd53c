package io.mq.web;

import io.mq.core.broker.Broker;
import io.mq.core.cluster.Leadership;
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

/** Where another node is to answer, hands requests to {@link ForwardedResource} instead of the resources that they name. */
@Provider
@PreMatching
@Priority(ForwardingFilter.BEFORE_READING)
public class ForwardingFilter implements ContainerRequestFilter {

    /** The node that leads is to read what the client has written. */
    static final int BEFORE_READING = Priorities.HEADER_DECORATOR - 1;

    /** The request's path and query, as they came. */
    static final String TARGET = "io.mq.web.target";

    /** The {@link Leadership} of the shard whose leader is to answer. */
    static final String LEADERSHIP = "io.mq.web.leadership";

    /** Below it, the next part of the path is the name of a group. */
    private static final String GROUPS = "groups";

    /** Below a topic: publishing, reading, searching, queues and what is scheduled. */
    private static final Set<String> MESSAGES = Set.of("messages", "partitions", "tail", GROUPS, "scheduled");

    /** What each node answers by itself: about the node, the overview, the cluster and access. */
    private static final Set<String> OWN_PATHS = Set.of(
            "node", "health", "endpoints", "overview", "history", "events", ClusterResource.PATH, AccessResource.PATH);

    /** Those of {@link ForwardedResource}; each node refuses others by itself. */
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
        // Only its home knows a group's members, of which an explanation tells.
        if (isOfMessages && path.size() > 4 && path.get(4).getPath().equals(QueueResource.EXPLAIN)) {
            return broker.home(path.get(3).getPath());
        }
        if (isOfMessages && broker.takesMessagesAnywhere()) {
            return Leadership.ALONE;
        }
        boolean isOfGroup = path.size() > 1 && path.get(0).getPath().equals(GROUPS);
        return isOfGroup ? broker.home(path.get(1).getPath()) : broker.leadership();
    }

    /** @param path of the request, below that of the API */
    static boolean isForLeader(String path) {
        String bare = path.startsWith("/") ? path.substring(1) : path;
        int end = bare.indexOf('/');
        return !OWN_PATHS.contains(end < 0 ? bare : bare.substring(0, end));
    }

    static String target(URI request) {
        return request.getRawQuery() == null
                ? request.getRawPath()
                : request.getRawPath() + "?" + request.getRawQuery();
    }
}
