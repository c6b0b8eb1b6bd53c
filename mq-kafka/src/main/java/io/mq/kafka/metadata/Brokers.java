package io.mq.kafka.metadata;

import io.mq.core.cluster.KafkaDirectory.Listener;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Node;

/** The nodes that Kafka clients can reach at one moment, and the shards that they lead. Immutable. */
public final class Brokers {

    /** Java's client gives the connection to a coordinator the id 2^31 - 1 minus the broker's, which must be no broker's. */
    private static final int ID_MASK = (1 << 30) - 1;

    private final Map<String, Node> byName = new TreeMap<>();
    private final Node self;
    private final List<Optional<Node>> leaders;

    /**
     * A broker's id is a hash of its node's name, so it needs no storage. If two hashes collide, the later name takes the
     * next free id while both nodes are reachable. Clients handle that like a broker that has moved.
     */
    Brokers(Listener own, List<Listener> others, List<Leadership> leaderships) {
        Map<String, Listener> listeners = new TreeMap<>();
        others.forEach(other -> listeners.put(other.nodeId(), other));
        listeners.put(own.nodeId(), own);
        Set<Integer> taken = new HashSet<>();
        listeners.forEach((name, listener) -> {
            int id = hash(name);
            while (!taken.add(id)) {
                id = (id + 1) & ID_MASK;
            }
            String rack = listener.zone().isEmpty() ? null : listener.zone();
            byName.put(
                    name,
                    new Node(id, listener.address().host(), listener.address().port(), rack));
        });
        this.self = byName.get(own.nodeId());
        this.leaders = leaderships.stream().map(this::leader).toList();
    }

    static int hash(String nodeName) {
        CRC32C crc = new CRC32C();
        crc.update(nodeName.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue() & ID_MASK;
    }

    private Optional<Node> leader(Leadership shard) {
        return shard.isLeading()
                ? Optional.of(self)
                : shard.otherLeader().map(NodeAddresses::nodeId).map(byName::get);
    }

    public Collection<Node> all() {
        return List.copyOf(byName.values());
    }

    public Node self() {
        return self;
    }

    /** Returns empty during an election, and if the leader is unreachable or has no Kafka listener. */
    public Optional<Node> leaderOf(int shard) {
        return leaders.get(shard);
    }

    /** Returns the catalog's leader if clients can reach it. Otherwise this node passes administrative changes on. */
    Node controller() {
        return leaderOf(0).orElse(self);
    }

    /** Returns the ids of a shard's replicas, with the leader first. Every node has a replica of every shard. */
    List<Integer> replicasOf(int shard) {
        return Stream.concat(leaderOf(shard).stream(), byName.values().stream())
                .map(Node::id)
                .distinct()
                .toList();
    }
}
