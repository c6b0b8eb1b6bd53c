package io.mq.cluster.node;

import static io.mq.core.error.ExpectedErrors.clusterChange;
import static io.mq.core.error.ExpectedErrors.reason;
import static io.mq.core.error.ExpectedErrors.type;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.cluster.InParallel;
import io.mq.cluster.LoopbackPorts;
import io.mq.cluster.peer.ClusterConfig;
import io.mq.cluster.peer.ClusterConfigs;
import io.mq.cluster.peer.NodeRequest;
import io.mq.core.access.SignIn;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.config.Configuration;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.error.Reason;
import io.mq.core.file.Disk;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import io.mq.core.message.topic.TopicConfig;
import io.mq.ejb.derby.TemplateCheckpointStore;
import io.mq.ejb.monitoring.BrokerMetrics;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Runs complete brokers in one process, each with its own files, connected by a {@link LocalNetwork}.
 *
 * <p>This class and the tests that use it are in mq-ejb because they need Derby and the metrics. They share a package
 * with the classes of mq-cluster to access package-private members.
 */
final class LocalCluster implements Closeable {

    /** The timeout of all waits. In a new JVM on a loaded host, forming four clusters at once has taken 40 s. */
    static final Duration SOON = Duration.ofMinutes(2);

    /** How {@link #ask} fails if the node refuses the request or does not respond. */
    static final Predicate<Throwable> FAILED_REQUEST = type(IOException.class, TimeoutException.class);

    private static final long SNAPSHOT_BYTES_PER_SECOND = 100 << 20;

    private final LocalNetwork network = new LocalNetwork();
    private final Map<String, HostAndPort> addresses = new TreeMap<>();
    private final Map<String, Node> running = new TreeMap<>();

    record Node(ClusterNode clusterNode, Broker broker, BrokerMetrics metrics) {}

    private final Map<String, String> moreSettings = new TreeMap<>();
    private final Map<String, Duration> clockSkews = new ConcurrentHashMap<>();
    private final Set<String> starting = ConcurrentHashMap.newKeySet();
    private OptionalInt shards;

    private LocalCluster(int shards) {
        this.shards = OptionalInt.of(shards);
    }

    /** Creates a cluster without starting its nodes. */
    static LocalCluster of(String... nodeIds) {
        return withShards(1, nodeIds);
    }

    static LocalCluster withShards(int shards, String... nodeIds) {
        LocalCluster cluster = new LocalCluster(shards);
        for (String nodeId : nodeIds) {
            cluster.addresses.put(nodeId, new HostAndPort("127.0.0.1", LoopbackPorts.free()));
        }
        return cluster;
    }

    /** Applies a setting to the nodes that are started after this call. */
    void set(String key, String value) {
        moreSettings.put(key, value);
    }

    /** Sets how far a node's system clock is ahead, whether or not the node is running. */
    void setClockSkew(String nodeId, Duration skew) {
        clockSkews.put(nodeId, skew);
    }

    /** Sets {@code mq.cluster.shards} for the nodes that are started after this call. */
    void setShards(OptionalInt count) {
        shards = count;
    }

    void start(String nodeId, Path data) {
        start(nodeId, data, new NioDisk(), SNAPSHOT_BYTES_PER_SECOND);
    }

    void start(String nodeId, Path data, Disk disk) {
        start(nodeId, data, disk, SNAPSHOT_BYTES_PER_SECOND);
    }

    /** Starts a node whose application keeps starting until {@link #finishStart}. */
    void beginStart(String nodeId, Path data) {
        starting.add(nodeId);
        start(nodeId, data);
    }

    void finishStart(String nodeId) {
        starting.remove(nodeId);
    }

    void startThrottled(String nodeId, Path data, long snapshotBytesPerSecond) {
        start(nodeId, data, new NioDisk(), snapshotBytesPerSecond);
    }

    void startWithFullDisk(String nodeId, Path data) {
        start(nodeId, data, new FullDisk(), SNAPSHOT_BYTES_PER_SECOND);
    }

    /** Reports no free space, but still accepts writes. */
    static class FullDisk extends ForwardingDisk {

        FullDisk() {
            super(new NioDisk());
        }

        @Override
        public long usableBytes(Path directory) {
            return 0;
        }
    }

    private void start(String nodeId, Path data, Disk disk, long snapshotBytesPerSecond) {
        HostAndPort address = addresses.get(nodeId);
        ClusterConfig plain = ClusterConfigs.plain(nodeId, address, List.copyOf(addresses.values()));
        ClusterConfig config = ClusterConfigs.withSnapshotBytesPerSecond(
                ClusterConfigs.withShards(plain, shards), snapshotBytesPerSecond);
        if (moreSettings.containsKey("mq.access.sign-in")) {
            config = ClusterConfigs.withSignIn(
                    config, SignIn.valueOf(moreSettings.get("mq.access.sign-in").toUpperCase(Locale.ROOT)));
        }
        ClusterNode clusterNode = new ClusterNode(
                ClusterConfigs.withZone(config, moreSettings.getOrDefault("mq.cluster.zone", "")),
                network,
                () -> !starting.contains(nodeId));
        BrokerMetrics metrics = new BrokerMetrics();
        BrokerPlatform real = BrokerPlatform.real(metrics);
        BrokerPlatform platform = new BrokerPlatform(
                disk,
                () -> real.clock().instant().plus(clockSkews.getOrDefault(nodeId, Duration.ZERO)),
                real.nanoClock(),
                real.random(),
                real.newNodeId(),
                real.listener(),
                real.leadership());
        Broker broker = Broker.open(config(data, moreSettings), platform, TemplateCheckpointStore::new, clusterNode);
        metrics.addStatusOf(broker);
        running.put(nodeId, new Node(clusterNode, broker, metrics));
    }

    private static BrokerConfig config(Path data, Map<String, String> more) {
        Map<String, String> settings = new TreeMap<>(Map.of(
                "mq.data-dir", data.toString(),
                "mq.journal.file-bytes", "2MiB",
                "mq.limits.message-bytes-max", "512KiB",
                "mq.storage.free-bytes-min", "1",
                "mq.storage.scrub-interval", "1s"));
        settings.putAll(more);
        return BrokerConfig.from(Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))));
    }

    /** Stores messages on a standalone node, and stops the node. */
    static void storeOnStandaloneNode(Path data, List<String> payloads) throws IOException {
        try (Broker broker = Broker.open(
                config(data, Map.of()), BrokerPlatform.real(new BrokerMetrics()), TemplateCheckpointStore::new)) {
            payloads.forEach(payload -> publish(broker, payload));
        }
    }

    void stop(String nodeId) throws IOException {
        stop(running.remove(nodeId));
    }

    private static void stop(Node node) throws IOException {
        node.broker.close();
        node.clusterNode.close();
    }

    /** Sets the cluster port for the node's next start, and returns the previous port. */
    int move(String nodeId, int port) {
        return addresses.put(nodeId, new HostAndPort("127.0.0.1", port)).port();
    }

    /** Removes a node from another node's view. Raft traffic between them is unaffected. */
    void hide(String nodeId, String from) {
        network.hide(nodeId, from);
    }

    void revealAll() {
        network.revealAll();
    }

    /** Makes a node appear to run either the first released version or the current version. */
    void setKnownLevel(String nodeId, int level) {
        network.setKnownLevel(nodeId, level);
    }

    /** Makes all nodes answer some requests as a version that does not know them would. */
    void refuseRequests(Predicate<NodeRequest> isRefused) {
        network.refuse(isRefused);
    }

    /** Leaves all further forwarded proposals unanswered, and counts them. */
    AtomicInteger dropProposals() {
        return network.dropProposals();
    }

    /** Returns the node's Raft port, even if the node is not running. */
    void setTooOld(List<String> nodeIds) {
        network.setTooOld(nodeIds);
    }

    int logPort(String nodeId) {
        return addresses.get(nodeId).port() + 1;
    }

    Node node(String nodeId) {
        return running.get(nodeId);
    }

    ClusterDescription describe() {
        return running.values().iterator().next().broker.cluster().describe().join();
    }

    Node leader() {
        return running.get(leaderId(0));
    }

    /** Waits for the shard's leader. Even a healthy shard has none for a moment while leaders are being balanced. */
    String leaderId(int shard) {
        return awaitShard(shard, found -> found.leader().filter(running::containsKey));
    }

    /** Waits for the shard's description, which is missing while the nodes are starting or slow to respond. */
    ClusterDescription.Shard shard(int shard) {
        return awaitShard(shard, Optional::of);
    }

    private <T> T awaitShard(int shard, Function<ClusterDescription.Shard, Optional<T>> property) {
        return await().atMost(SOON)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(reason(Reason.NOT_LEADER))
                .until(
                        () -> describe().shards().stream()
                                .filter(each -> each.name().equals(Integer.toString(shard)))
                                .findAny()
                                .flatMap(property),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Sends a request as another node would. */
    byte[] ask(String nodeId, NodeRequest request) {
        return network.ask(nodeId, request.encoded(), SOON).join();
    }

    /** Publishes a message at the leader, and retries until that succeeds. */
    void publish(String payload) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange(Reason.DISK_FULL))
                .untilAsserted(() -> publish(leader().broker, payload));
    }

    /** Publishes to a partition of a topic with two partitions. */
    void publishTo(int partition, String payload) {
        await().atMost(SOON)
                .ignoreExceptionsMatching(clusterChange(Reason.DISK_FULL))
                .untilAsserted(() -> publish(leader().broker, 2, OptionalInt.of(partition), payload));
    }

    static void publish(Broker broker, String payload) {
        publish(broker, 1, OptionalInt.empty(), payload);
    }

    private static void publish(Broker broker, int partitions, OptionalInt partition, String payload) {
        broker.topics().create("orders", partitions, TopicConfig.DEFAULTS).join();
        broker.publisher()
                .publish(new PublishRequest(
                        "orders",
                        partition,
                        new Record(
                                Optional.empty(), ByteBuffer.wrap(payload.getBytes(StandardCharsets.UTF_8)), List.of()),
                        false,
                        Optional.empty()))
                .join();
    }

    /**
     * Stops all nodes in parallel, because stopping is slow. Ratis takes up to a second to close each log.
     */
    void stopAll() {
        List<Node> nodes = List.copyOf(running.values());
        running.clear();
        InParallel.forEach(nodes, LocalCluster::stop);
    }

    @Override
    public void close() throws IOException {
        stopAll();
        network.close();
    }
}
