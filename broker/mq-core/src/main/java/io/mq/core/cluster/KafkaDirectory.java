package io.mq.core.cluster;

import io.mq.core.config.SocketAddresses.HostAndPort;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Tells a Kafka listener at which addresses clients reach the nodes.
 *
 * <p>Thread-safe and non-blocking.
 */
public interface KafkaDirectory {

    /**
     * A node with an open Kafka listener.
     *
     * @param address the advertised address
     * @param zone the node's failure domain; empty if it has none
     */
    record Listener(String nodeId, HostAndPort address, String zone) {}

    /** The directory of a node that is not in a cluster. */
    KafkaDirectory ALONE = new KafkaDirectory() {
        @Override
        public void advertise(Optional<HostAndPort> address) {
            // There is no other node to inform.
        }

        @Override
        public List<Listener> others() {
            return List.of();
        }

        @Override
        public Optional<UUID> clusterId() {
            return Optional.empty();
        }
    };

    /** Announces this node's address to the other nodes, or withdraws it. */
    void advertise(Optional<HostAndPort> address);

    /** Returns the listeners of the other reachable nodes of this cluster. */
    List<Listener> others();

    /** Returns empty until the node belongs to a cluster. */
    Optional<UUID> clusterId();
}
