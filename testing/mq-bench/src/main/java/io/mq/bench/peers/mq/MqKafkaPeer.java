package io.mq.bench.peers.mq;

import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.peers.broker.CleanupStack;
import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.broker.RunningBroker;
import io.mq.bench.peers.broker.Topology;
import io.mq.testkit.cluster.Cluster.Feature;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** mq with its Kafka listener, driven by the same clients and client settings as Kafka. */
public final class MqKafkaPeer implements Peer {

    public static final String NAME = "mq-kafka";

    private final Peer mq = new MqPeer(Optional.empty());
    private final Peer kafka;

    /** @param kafka supplies the clients */
    public MqKafkaPeer(Peer kafka) {
        this.kafka = kafka;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String version() throws IOException {
        return "%s, with Kafka's client %s".formatted(mq.version(), kafka.version());
    }

    @Override
    public String durability(Topology topology) {
        return mq.durability(topology);
    }

    @Override
    public Map<String, String> settings(Topology topology) {
        Map<String, String> settings = new LinkedHashMap<>(kafka.settings(topology));
        settings.put("server JVM", mq.settings(topology).get("server JVM"));
        settings.put("server", "all defaults, with the Kafka listener");
        return settings;
    }

    @Override
    public RunningBroker start(Path directory, Topology topology, CleanupStack cleanup) throws IOException {
        ServerOptions options = ServerOptions.in(directory).asShipped();
        return MqCluster.start(options, topology, Set.of(Feature.KAFKA), Node::kafkaAddress, cleanup);
    }

    @Override
    public BrokerClient connect(List<String> addresses) throws IOException {
        return kafka.connect(addresses);
    }
}
