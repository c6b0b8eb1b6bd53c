package io.mq.client;

import io.mq.core.access.Caller;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.config.Configuration;
import io.mq.core.config.LimitSettings;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.config.StorageSettings;
import io.mq.core.memory.MemoryAccount;
import io.mq.core.memory.Share;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.session.Audit;
import io.mq.core.session.SessionConfig;
import io.mq.core.session.SessionPlatform;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.tls.NodeFiles;
import io.mq.core.tls.NodeTls;
import io.mq.grpc.GrpcServer;
import io.mq.grpc.transport.GrpcConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the real broker and its gRPC server in this process. The port stays the same across restarts. */
public final class RealBroker {

    private InMemoryCheckpointStore checkpoints = new InMemoryCheckpointStore();
    private final Path directory;
    private Broker broker;
    private GrpcServer server;
    private int port;

    public RealBroker(Path directory) {
        this.directory = directory;
    }

    public void start() {
        start(Map.of());
    }

    void restartWithFullDisk() throws IOException {
        stop();
        start(Map.of(StorageSettings.FREE_BYTES_MIN.key(), "1024GiB"));
    }

    void start(Map<String, String> changedSettings) {
        Map<String, String> settings = new HashMap<>(Map.of(
                NodeSettings.DATA_DIR.key(),
                directory.toString(),
                NodeSettings.ADDR.key(),
                "127.0.0.1:" + port,
                NodeSettings.SHUTDOWN_GRACE.key(),
                "1s",
                LimitSettings.MESSAGE_BYTES_MAX.key(),
                "64KiB",
                StorageSettings.JOURNAL_FILE_BYTES.key(),
                "4MiB",
                StorageSettings.FREE_BYTES_MIN.key(),
                "0"));
        settings.putAll(changedSettings);
        Configuration all = Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
        broker = Broker.open(BrokerConfig.from(all), BrokerPlatform.real(BrokerListener.NONE), ignored -> checkpoints);
        NodeTls tls = NodeTls.from(all, NodeFiles.certificates(all, new HostAndPort("127.0.0.1", port)));
        Sessions sessions = new Sessions(
                broker,
                SessionConfig.from(all),
                tls.peers()::isNode,
                ExternalUsers.NONE,
                Audit.NONE,
                SessionPlatform.real());
        server = GrpcServer.start(GrpcConfig.from(all), broker, sessions, tls);
        port = server.addresses().get(0).getPort();
    }

    public int port() {
        return port;
    }

    /** Returns the number of client ids, temporary destinations and subscriptions that connections hold. */
    public long claims() {
        return broker.connections()
                .all()
                .filter(claim -> !claim.name().isEmpty())
                .count();
    }

    /** Removes the connection records, as if their clients had been away too long, and restarts. */
    public void loseConnectionRecords() throws IOException {
        for (var claim : broker.connections().all().toList()) {
            broker.connections()
                    .claims()
                    .close(Caller.UNKNOWN.name(), claim.connection())
                    .join();
        }
        stop();
        start();
    }

    /** Closes every client connection, as an operator would. */
    public void disconnectClients() {
        var registry = broker.clients().local();
        registry.report().forEach(client -> registry.disconnect(client.info().id()));
    }

    public void createCompacted(String topic) {
        broker.topics()
                .create(
                        topic,
                        1,
                        TopicConfig.DEFAULTS.with(
                                TopicSetting.CLEANUP_POLICY, io.mq.core.message.topic.CleanupPolicy.COMPACT))
                .join();
    }

    /** Returns the names of all topics, and those of all groups. */
    public List<List<String>> names() {
        return List.of(
                broker.topics().list().stream().map(each -> each.topic().name()).toList(),
                List.copyOf(broker.groups().names()));
    }

    public long droppedReplies() {
        return broker.transactions().monitor().droppedReplies();
    }

    /** Makes the broker refuse new deduplication ids, producers and groups. */
    public void fillMetadataMemory() {
        MemoryAccount metadata = broker.memory().account(Share.METADATA);
        metadata.charge(2 * metadata.limit());
    }

    Broker core() {
        return broker;
    }

    public void stop() throws IOException {
        server.close();
        broker.close();
    }
}
