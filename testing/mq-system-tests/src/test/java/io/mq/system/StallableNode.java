package io.mq.system;

import static org.awaitility.Awaitility.await;

import io.mq.cluster.jgroups.JGroupsPeers;
import io.mq.cluster.node.ClusterNode;
import io.mq.cluster.peer.ClusterConfig;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.NodeMembership;
import io.mq.core.broker.Router;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.command.FeatureLevels;
import io.mq.core.config.Configuration;
import io.mq.core.journal.Proposal;
import io.mq.core.journal.RaftLog;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.session.SessionConfig;
import io.mq.core.session.SessionPlatform;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.tls.NodeTls;
import io.mq.grpc.GrpcServer;
import io.mq.grpc.transport.GrpcConfig;
import io.mq.kafka.KafkaServer;
import io.mq.testkit.process.Ports;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/** A cluster of one node and three shards in this process, with gRPC and Kafka listeners. A test can stall a shard. */
public final class StallableNode implements AutoCloseable {

    private static final int NONE = -1;

    private final ClusterNode node;
    private final Broker broker;
    private final GrpcServer grpc;
    private final KafkaServer kafka;
    private final AtomicInteger refusingOnce = new AtomicInteger(NONE);
    private volatile int stalled = NONE;
    private volatile boolean isRefusing;

    public StallableNode(Path directory) {
        String address = "127.0.0.1:" + Ports.freeInARow(3);
        Map<String, String> settings = Map.of(
                "mq.node-id",
                "n1",
                "mq.data-dir",
                directory.toString(),
                "mq.addr",
                "127.0.0.1:" + Ports.free(),
                "mq.kafka.addr",
                "127.0.0.1:0",
                "mq.cluster.addr",
                address,
                "mq.cluster.seeds",
                address,
                "mq.cluster.shards",
                "3",
                "mq.limits.message-bytes-max",
                "512KiB",
                "mq.storage.free-bytes-min",
                "1");
        Configuration all = Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        node = new ClusterNode(ClusterConfig.from(all).orElseThrow(), JGroupsPeers::connect);
        NodeMembership membership = proxy(NodeMembership.class, (self, method, arguments) -> {
            Object result = method.invoke(node, arguments);
            return result instanceof RaftLog.Opener opener
                    ? (RaftLog.Opener) replica -> stallable((int) arguments[1], opener.open(replica))
                    : result;
        });
        broker = Broker.open(
                BrokerConfig.from(all, 1 << 30),
                BrokerPlatform.real(BrokerListener.NONE),
                ignored -> new InMemoryCheckpointStore(),
                membership);
        NodeTls tls = NodeTls.from(all, Optional.empty());
        Sessions sessions = new Sessions(
                broker,
                SessionConfig.from(all),
                tls.peers()::isNode,
                ExternalUsers.NONE,
                event -> {},
                SessionPlatform.real());
        grpc = GrpcServer.start(GrpcConfig.from(all), broker, sessions, tls);
        kafka = KafkaServer.start(all, broker, sessions, tls);
        eventually()
                .until(() ->
                        broker.status().health().isReady() && broker.status().featureLevel() == FeatureLevels.NEWEST);
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2)).pollInSameThread().dontCatchUncaughtExceptions();
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private RaftLog stallable(int shard, RaftLog log) {
        return proxy(RaftLog.class, (self, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof Proposal proposal) {
                if ((stalled == shard && isRefusing) || refusingOnce.compareAndSet(shard, NONE)) {
                    proposal.refuse(Router.noLeader());
                    return null;
                }
                if (stalled == shard) {
                    eventually().forever().until(() -> stalled != shard);
                }
            }
            return method.invoke(log, arguments);
        });
    }

    /** @param refuses whether proposals fail, as they do without a leader, instead of waiting until {@link #resume} */
    public void stall(int shard, boolean refuses) {
        isRefusing = refuses;
        stalled = shard;
    }

    /** Refuses the shard's next proposal, as a leadership transfer does. */
    void refuseOnce(int shard) {
        refusingOnce.set(shard);
    }

    public void awaitStallNoticed() {
        eventually().until(() -> {
            broker.availability().probeAll();
            return broker.availability().avoided().equals(List.of(stalled));
        });
    }

    public void resume() {
        stalled = NONE;
        eventually().until(() -> broker.availability().avoided().isEmpty());
    }

    /** Creates a topic with one partition in each shard, and returns the partition in the given shard. */
    public int createTopic(String name, int shard) {
        Topic topic =
                broker.topics().create(name, 3, TopicConfig.DEFAULTS).join().topic();
        return IntStream.range(0, 3)
                .filter(partition -> topic.shardOf(partition) == shard)
                .findAny()
                .orElseThrow();
    }

    Broker broker() {
        return broker;
    }

    public String grpcAddress() {
        return "127.0.0.1:" + grpc.addresses().get(0).getPort();
    }

    String kafkaAddress() {
        return "127.0.0.1:" + kafka.address().getPort();
    }

    @Override
    public void close() throws IOException {
        stalled = NONE;
        try (node;
                broker;
                grpc;
                kafka) {
            broker.drain();
        }
    }
}
