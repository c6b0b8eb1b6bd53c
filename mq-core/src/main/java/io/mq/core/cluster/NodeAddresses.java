package io.mq.core.cluster;

/**
 * The addresses at which a node accepts client requests, including those forwarded by other nodes.
 *
 * @param nodeId the node's name
 * @param grpc {@code host:port} of its gRPC server
 * @param http {@code host:port} of its REST API
 * @param takesTls whether other nodes can connect to both addresses with TLS, using their node certificates
 */
public record NodeAddresses(String nodeId, String grpc, String http, boolean takesTls) {

    public NodeAddresses(String nodeId, String grpc, String http) {
        this(nodeId, grpc, http, false);
    }
}
