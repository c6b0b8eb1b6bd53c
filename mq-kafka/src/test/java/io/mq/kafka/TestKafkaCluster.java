package io.mq.kafka;

import static org.awaitility.Awaitility.await;

import io.mq.cluster.InParallel;
import io.mq.cluster.LoopbackPorts;
import io.mq.cluster.jgroups.JGroupsPeers;
import io.mq.cluster.node.ClusterNode;
import io.mq.cluster.peer.ClusterConfig;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.FeatureLevels;
import io.mq.core.config.Configuration;
import io.mq.core.session.SessionConfig;
import io.mq.core.session.SessionPlatform;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.tls.NodeTls;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Runs three nodes with Kafka listeners in this process, with real Raft and JGroups on loopback ports. */
public final class TestKafkaCluster implements AutoCloseable {

    /** Longer than a cluster takes to form on a busy machine. */
    private static final Duration FORMATION_TIMEOUT = Duration.ofMinutes(2);

    /** A running node. */
    public record Member(ClusterNode node, Broker broker, KafkaServer server) {

        public int port() {
            return server.address().getPort();
        }

        public RawClient connect() throws IOException {
            return new RawClient(new Socket(server.address().getAddress(), port()));
        }

        private void stop() throws IOException {
            try (node;
                    broker;
                    server) {
                broker.drain();
            }
        }
    }

    private final List<Member> running = new CopyOnWriteArrayList<>();

    /** Starts the nodes, and waits until each is ready and has the newest feature level. */
    public void start(Path directory, int shards) {
        List<String> seeds = Stream.generate(() -> "127.0.0.1:" + LoopbackPorts.free())
                .limit(3)
                .toList();
        for (String address : seeds) {
            String name = "n" + seeds.indexOf(address);
            Map<String, String> settings = new HashMap<>(Map.of(
                    "mq.node-id",
                    name,
                    "mq.data-dir",
                    directory.resolve(name).toString(),
                    "mq.cluster.addr",
                    address,
                    "mq.cluster.seeds",
                    String.join(",", seeds),
                    "mq.cluster.shards",
                    Integer.toString(shards),
                    "mq.access.scram",
                    "true",
                    "mq.kafka.addr",
                    "127.0.0.1:0",
                    "mq.kafka.initial-rebalance-delay",
                    "0s",
                    "mq.limits.message-bytes-max",
                    "512KiB",
                    "mq.storage.free-bytes-min",
                    "1"));
            settings.put("mq.access.sign-in", "off");
            running.add(open(Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)))));
        }
        await().atMost(FORMATION_TIMEOUT)
                .until(() -> running.stream()
                        .map(member -> member.broker().status())
                        .allMatch(
                                status -> status.health().isReady() && status.featureLevel() == FeatureLevels.NEWEST));
    }

    private static Member open(Configuration configuration) {
        ClusterNode node = new ClusterNode(ClusterConfig.from(configuration).orElseThrow(), JGroupsPeers::connect);
        Broker broker = Broker.open(
                BrokerConfig.from(configuration, 1 << 30),
                BrokerPlatform.real(BrokerListener.NONE),
                ignored -> new InMemoryCheckpointStore(),
                node);
        NodeTls tls = NodeTls.from(configuration, Optional.empty());
        Sessions sessions = new Sessions(
                broker,
                SessionConfig.from(configuration),
                tls.peers()::isNode,
                ExternalUsers.NONE,
                event -> {},
                SessionPlatform.real());
        return new Member(node, broker, KafkaServer.start(configuration, broker, sessions, tls));
    }

    public List<Member> running() {
        return List.copyOf(running);
    }

    /** Waits for a shard's leader. */
    public Member leader(int shard) {
        return await().atMost(FORMATION_TIMEOUT)
                .until(
                        () -> running.stream()
                                .filter(member ->
                                        member.broker().leaderships().get(shard).isLeading())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    public void stop(Member member) throws IOException {
        running.remove(member);
        member.stop();
    }

    @Override
    public void close() {
        InParallel.forEach(running(), this::stop);
    }
}
