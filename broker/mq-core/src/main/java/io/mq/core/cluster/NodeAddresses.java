package io.mq.core.cluster;

import java.net.URI;

/**
 * Where a node is: its zone, and the addresses at which it accepts client requests, including forwarded ones.
 *
 * @param nodeId the node's name
 * @param grpc {@code host:port} of its gRPC server
 * @param http {@code host:port} of its REST API, or the URL of its context root if it runs on a stock server
 * @param takesTls whether other nodes can connect to each {@code host:port} with TLS, using their node certificates
 * @param zone the node's failure domain; empty if it has none, or the zone is unknown
 */
public record NodeAddresses(String nodeId, String grpc, String http, boolean takesTls, String zone) {

    public NodeAddresses(String nodeId, String grpc, String http) {
        this(nodeId, grpc, http, false, "");
    }

    public boolean hasHttpUrl() {
        return http.contains("://");
    }

    /** Returns the path under which the node serves HTTP, such as {@code /mq}. It is empty for the root context. */
    public String contextRoot() {
        return hasHttpUrl() ? URI.create(http).getRawPath() : "";
    }
}
