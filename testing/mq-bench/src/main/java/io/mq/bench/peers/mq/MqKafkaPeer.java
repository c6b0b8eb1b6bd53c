package io.mq.bench.peers.mq;

import io.mq.bench.peers.broker.BrokerClient;
import io.mq.bench.peers.broker.Peer;
import io.mq.bench.peers.broker.RunningBroker;
import io.mq.bench.peers.broker.Topology;
import io.mq.bench.process.CleanupStack;
import io.mq.bench.server.Servers;
import io.mq.testkit.cluster.Cluster.Feature;
import io.mq.testkit.cluster.Node;
import io.mq.testkit.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** mq with its Kafka listener, driven by the same clients and client settings as Kafka. */
public final class MqKafkaPeer implements Peer {

    private final MqPeer mq;
    private final Peer kafka;

    /** An environment variable, because a release without the setting ignores that, but refuses an option. */
    private final String setting;

    /**
     * @param kafka supplies the clients
     * @param fetchCompression the value of {@code mq.kafka.fetch-compression}
     */
    public MqKafkaPeer(MqPeer mq, Peer kafka, String fetchCompression) {
        this.mq = mq;
        this.kafka = kafka;
        this.setting = "MQ_KAFKA_FETCH_COMPRESSION=" + fetchCompression;
    }

    @Override
    public String name() {
        return mq.name() + "-kafka";
    }

    @Override
    public String clientName() {
        return kafka.name();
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
        settings.put("server", "all defaults, with the Kafka listener and " + setting + " (ignored before 0.6.0)");
        return settings;
    }

    @Override
    public RunningBroker start(Path directory, Topology topology, List<String> launcher, CleanupStack cleanup)
            throws IOException {
        ServerOptions options = mq.options(
                directory,
                Stream.concat(launcher.stream(), Stream.of("env", setting)).toList());
        return RunningBroker.of(
                Servers.startNodes(options, topology.nodes(), Set.of(Feature.KAFKA), cleanup), Node::kafkaAddress);
    }

    @Override
    public BrokerClient connect(List<String> addresses) throws IOException {
        return kafka.connect(addresses);
    }
}
