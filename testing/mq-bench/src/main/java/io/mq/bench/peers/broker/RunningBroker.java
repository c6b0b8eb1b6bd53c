package io.mq.bench.peers.broker;

import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Node;
import java.util.List;
import java.util.function.Function;

/**
 * The addresses and process IDs of a started broker.
 *
 * @param addresses the client address ({@code host:port}) of each node
 * @param pids the process ID of each node
 */
public record RunningBroker(List<String> addresses, List<Long> pids) {

    /** @param address selects the address that clients use */
    public static RunningBroker of(Cluster mq, Function<Node, String> address) {
        return new RunningBroker(
                mq.nodes().stream().map(address).toList(),
                mq.nodes().stream().map(Node::pid).toList());
    }
}
