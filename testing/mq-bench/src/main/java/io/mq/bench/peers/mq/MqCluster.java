package io.mq.bench.peers.mq;

import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.peers.broker.RunningBroker;
import io.mq.bench.peers.broker.Topology;
import io.mq.testkit.cluster.Cluster;
import io.mq.testkit.cluster.Cluster.Feature;
import io.mq.testkit.cluster.LoopbackNetwork;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.cluster.StuckException;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;

/** Starts an mq cluster. */
final class MqCluster {

    /** The startup timeout. Three application servers need a minute to start on two cores, and longer under load. */
    private static final Duration READY_LIMIT = Duration.ofMinutes(5);

    private MqCluster() {}

    /** @param address selects the address that clients use */
    static RunningBroker start(
            ServerOptions options,
            Topology topology,
            Set<Feature> features,
            Function<Node, String> address,
            CleanupStack cleanup)
            throws IOException {
        Cluster cluster = cleanup.register(() -> launch(options, topology, features));
        try {
            cluster.awaitReady(READY_LIMIT);
        } catch (StuckException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        return new RunningBroker(
                cluster.nodes().stream().map(address).toList(),
                cluster.nodes().stream().map(Node::pid).toList());
    }

    private static Cluster launch(ServerOptions options, Topology topology, Set<Feature> features) throws IOException {
        try {
            return Cluster.launch(options, new LoopbackNetwork(), topology.nodes(), features);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IOException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IOException("interrupted while starting a cluster", cause);
    }
}
