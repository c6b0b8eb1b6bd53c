package io.mq.testkit.cluster;

import io.mq.testkit.process.Ports;
import java.io.IOException;

/**
 * The addresses of a node.
 *
 * @param id the node id
 * @param grpc the gRPC {@code host:port}
 * @param http the HTTP {@code host:port}
 * @param cluster the cluster {@code host:port}; the node also uses the next port
 */
record NodeAddress(String id, String grpc, String http, String cluster) {

    /**
     * Chooses a node's addresses. The ports are free on this machine, so they work both on loopback and in a new
     * network namespace.
     */
    static NodeAddress choose(int number, String host) throws IOException {
        return new NodeAddress(
                "n" + (number + 1),
                "%s:%d".formatted(host, Ports.free()),
                "%s:%d".formatted(host, Ports.free()),
                "%s:%d".formatted(host, Ports.freeInARow(2)));
    }

    NodeAddress withNewClusterPort() {
        return new NodeAddress(id, grpc, http, cluster.replaceFirst("\\d+$", Integer.toString(Ports.freeInARow(2))));
    }
}
