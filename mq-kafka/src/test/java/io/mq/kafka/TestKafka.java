package io.mq.kafka;

import io.mq.cluster.jgroups.JGroupsPeers;
import io.mq.cluster.node.ClusterNode;
import io.mq.cluster.peer.ClusterConfig;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.config.Configuration;
import io.mq.core.config.StorageSettings;
import io.mq.core.file.NioDisk;
import io.mq.core.offline.OfflineContext;
import io.mq.core.offline.SnapshotRestore;
import io.mq.core.offline.StoredSnapshots;
import io.mq.core.session.Audit;
import io.mq.core.session.SessionConfig;
import io.mq.core.session.SessionPlatform;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.state.table.StateImage;
import io.mq.core.tls.NodeTls;
import io.mq.kafka.api.Api;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs a broker with its Kafka listener in this process, on the real disk and a loopback port. Register it in a static
 * field to share it among the tests of a class, or in an instance field for a new one per test. The clients that it
 * creates are closed after each test. All settings are given as {@code key=value}.
 */
public final class TestKafka implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

    /** Longer than any operation takes on a busy machine. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    static {
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
        Awaitility.setDefaultPollDelay(Duration.ZERO);
    }

    private final Map<String, String> settings = new HashMap<>(Map.of(
            "mq.kafka.addr",
            "127.0.0.1:0",
            "mq.kafka.heartbeat-interval",
            "1s",
            "mq.kafka.initial-rebalance-delay",
            "0s",
            StorageSettings.JOURNAL_FILE_BYTES.key(),
            "4MiB",
            StorageSettings.FREE_BYTES_MIN.key(),
            "0",
            "mq.limits.message-bytes-max",
            "1MiB",
            "mq.shutdown-grace",
            "2s"));

    private final List<AutoCloseable> clients = new CopyOnWriteArrayList<>();
    private final List<Audit.Event> audited = new CopyOnWriteArrayList<>();
    private final Map<Path, InMemoryCheckpointStore> stores = new ConcurrentHashMap<>();

    private Function<TestKafka, List<Api<?>>> moreApis = kafka -> List.of();
    private UnaryOperator<BrokerPlatform> platform = UnaryOperator.identity();
    private ExternalUsers externalUsers = ExternalUsers.NONE;
    private long heapBytes = 1 << 30;
    private boolean isShared;
    private Path directory;
    private ClusterNode node;
    private Broker broker;
    private Sessions sessions;
    private KafkaServer server;

    private TestKafka() {}

    public static TestKafka with(String... settings) {
        return new TestKafka().set(settings);
    }

    /** Changes settings for the next start. */
    public TestKafka set(String... changed) {
        putAll(settings, changed);
        return this;
    }

    private static void putAll(Map<String, ? super String> target, String... settings) {
        for (String setting : settings) {
            String[] pair = setting.split("=", 2);
            target.put(pair[0], pair[1]);
        }
    }

    /** Adds APIs at each start, when the broker is open. They replace the assembly's APIs with the same keys. */
    public TestKafka serving(Function<TestKafka, List<Api<?>>> apis) {
        moreApis = apis;
        return this;
    }

    /** Replaces parts of the real platform, such as the disk, the clock or the leadership. */
    public TestKafka on(UnaryOperator<BrokerPlatform> change) {
        platform = change;
        return this;
    }

    public TestKafka withExternalUsers(ExternalUsers users) {
        externalUsers = users;
        return this;
    }

    /** Sets the heap size from which the memory budget is derived. */
    public TestKafka withHeapBytes(long bytes) {
        heapBytes = bytes;
        return this;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        isShared = true;
        start();
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        if (!isShared) {
            start();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        closeClients();
        if (!isShared) {
            delete();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        delete();
    }

    /** Closes the clients, stops the node and deletes its data. */
    public void delete() throws Exception {
        closeClients();
        stop();
        new NioDisk().deleteTree(directory);
    }

    public void closeClients() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        clients.clear();
    }

    /** Starts the node. After a {@link #stop}, it has the same data and the same port. */
    public void start() throws IOException {
        if (directory == null) {
            directory = Files.createTempDirectory(Path.of("target"), "kafka-").toAbsolutePath();
            settings.put("mq.data-dir", directory.toString());
        }
        Configuration configuration = configuration();
        BrokerConfig config = BrokerConfig.from(configuration, heapBytes);
        BrokerPlatform changed = platform.apply(BrokerPlatform.real(BrokerListener.NONE));
        node = ClusterConfig.from(configuration)
                .map(cluster -> new ClusterNode(cluster, JGroupsPeers::connect))
                .orElse(null);
        broker = node == null
                ? Broker.open(config, changed, this::storeOf)
                : Broker.open(config, changed, this::storeOf, node);
        NodeTls tls = NodeTls.from(configuration, Optional.empty());
        sessions = new Sessions(
                broker,
                SessionConfig.from(configuration),
                tls.peers()::isNode,
                externalUsers,
                audited::add,
                SessionPlatform.real());
        server = KafkaServer.start(configuration, broker, sessions, tls, assembled -> {
            Map<ApiKeys, Api<?>> apis = new EnumMap<>(ApiKeys.class);
            assembled.forEach(api -> apis.put(api.key(), api));
            moreApis.apply(this).forEach(api -> apis.put(api.key(), api));
            return new ArrayList<>(apis.values());
        });
        settings.put("mq.kafka.addr", bootstrapServers());
    }

    private InMemoryCheckpointStore storeOf(Path shardDirectory) {
        return stores.computeIfAbsent(shardDirectory, first -> new InMemoryCheckpointStore());
    }

    /** Stops the node and leaves the clients open. */
    public void stop() throws IOException {
        if (broker != null) {
            server.close();
            broker.close();
            broker = null;
            if (node != null) {
                node.close();
            }
        }
    }

    public void restart() throws IOException {
        stop();
        start();
    }

    /** Restarts with a changed checkpoint, such as one that an older release would have written. */
    public void restartWith(UnaryOperator<StateImage> change) throws IOException {
        stop();
        stores.replaceAll((shard, store) -> new InMemoryCheckpointStore(change.apply(store.load())));
        start();
    }

    /** Replaces the node's data with the newest snapshot in its store, and leaves the clients open. */
    public void restore(SnapshotRestore.Mode mode) throws IOException {
        stop();
        new NioDisk().deleteTree(directory);
        stores.clear();
        PrintStream out = new PrintStream(OutputStream.nullOutputStream());
        StoredSnapshots.task(snapshots -> SnapshotRestore.run(snapshots, "", mode, ""))
                .run(new OfflineContext(
                        configuration(),
                        BrokerPlatform.real(BrokerListener.NONE),
                        this::storeOf,
                        out,
                        out,
                        path -> {}));
        start();
    }

    public Configuration configuration() {
        return Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
    }

    public Broker broker() {
        return broker;
    }

    public Sessions sessions() {
        return sessions;
    }

    public List<Audit.Event> audited() {
        return List.copyOf(audited);
    }

    public InetSocketAddress address() {
        return server.address();
    }

    public String bootstrapServers() {
        return "127.0.0.1:" + address().getPort();
    }

    /** Returns the configuration for a Kafka client of this node. */
    public Map<String, Object> clientConfig(String... more) {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", bootstrapServers());
        config.put("metric.reporters", "");
        config.put("retry.backoff.ms", "20");
        putAll(config, more);
        return config;
    }

    public KafkaProducer<byte[], byte[]> producer(String... more) {
        var producer = new KafkaProducer<>(clientConfig(more), new ByteArraySerializer(), new ByteArraySerializer());
        clients.add(() -> producer.close(Duration.ZERO));
        return producer;
    }

    /** Returns a consumer that starts at the earliest offset, unless a setting says otherwise. */
    public KafkaConsumer<byte[], byte[]> consumer(String... more) {
        Map<String, Object> config = clientConfig(more);
        config.putIfAbsent("auto.offset.reset", "earliest");
        var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        clients.add(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
        return consumer;
    }

    public Admin admin(String... more) {
        Admin admin = Admin.create(clientConfig(more));
        clients.add(() -> admin.close(Duration.ZERO));
        return admin;
    }

    public RawClient connect() {
        return connect(SocketFactory.getDefault());
    }

    public RawClient connect(SocketFactory sockets) {
        try {
            RawClient client = new RawClient(
                    sockets.createSocket(address().getAddress(), address().getPort()));
            clients.add(client);
            return client;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
