package io.mq.cluster.node;

import io.mq.cluster.peer.NodeInfo;
import io.mq.cluster.peer.Peers;
import io.mq.core.cluster.KafkaDirectory;
import io.mq.core.config.SocketAddresses.HostAndPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;

/** Exchanges the nodes' Kafka addresses as part of their {@link NodeInfo}. */
record PeerListeners(Peers peers, ClusterMaintenance maintenance, Executor maintenanceThread)
        implements KafkaDirectory {

    @Override
    public void advertise(Optional<HostAndPort> address) {
        maintenanceThread.execute(() -> maintenance.setKafkaAddress(address));
    }

    @Override
    public List<Listener> others() {
        NodeInfo self = maintenance.self();
        Map<String, NodeInfo> nodes = new TreeMap<>();
        // A leader that only the cluster coordinator cannot reach leaves the view, but clients still need it.
        maintenance.otherLeaders().forEach(leader -> nodes.put(leader.nodeId(), leader));
        peers.present().forEach(node -> nodes.put(node.nodeId(), node));
        return nodes.values().stream()
                .filter(node -> self.cluster().filter(node::isIn).isPresent())
                .filter(node ->
                        !node.nodeId().equals(self.nodeId()) && node.kafka().isPresent())
                .map(node -> new Listener(
                        node.nodeId(),
                        node.kafka().orElseThrow(),
                        node.addresses().zone()))
                .toList();
    }

    @Override
    public Optional<UUID> clusterId() {
        return maintenance.self().cluster();
    }
}
