package io.mq.grpc;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerConfig;
import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.cluster.Leadership;
import io.mq.core.config.Configuration;
import io.mq.core.config.LimitSettings;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.config.StorageSettings;
import io.mq.core.file.NioDisk;
import io.mq.core.session.Audit;
import io.mq.core.session.SessionConfig;
import io.mq.core.session.SessionPlatform;
import io.mq.core.session.Sessions;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.tls.NodeFiles;
import io.mq.core.tls.NodeTls;
import io.mq.grpc.transport.GrpcConfig;
import io.mq.proto.DescribeConsumerGroupResponse;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceFutureStub;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.proto.PublishResponse;
import io.mq.proto.SubscribeRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs a real gRPC server and broker on the real disk for the duration of a test, and creates clients for the server.
 */
final class ServerFixture implements BeforeEachCallback, AfterEachCallback {

    /** Longer than any operation takes on a busy machine. Reaching this timeout always fails the test. */
    static final int TIMEOUT_SECONDS = 30;

    /** Uses small files so that the server starts quickly. All other settings keep their defaults. */
    private static final Map<String, String> SETTINGS = Map.of(
            NodeSettings.ADDR.key(), "127.0.0.1:0",
            StorageSettings.JOURNAL_FILE_BYTES.key(), "4MiB",
            LimitSettings.MESSAGE_BYTES_MAX.key(), "1MiB",
            StorageSettings.FREE_BYTES_MIN.key(), "0",
            NodeSettings.SHUTDOWN_GRACE.key(), "2s");

    static {
        Awaitility.setDefaultTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        Awaitility.setDefaultPollInterval(10, TimeUnit.MILLISECONDS);
        Awaitility.setDefaultPollDelay(0, TimeUnit.MILLISECONDS);
    }

    private final Map<String, String> settings = new HashMap<>(SETTINGS);
    private final FaultyDisk disk = new FaultyDisk(new NioDisk());
    private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();
    private final List<ManagedChannel> channels = new ArrayList<>();

    private Path directory;
    private Broker broker;
    private Sessions sessions;
    private GrpcServer server;
    private Leadership leadership = Leadership.ALONE;
    private ManagedChannel channel;
    private volatile Duration sessionClockLead = Duration.ZERO;

    /** The heap size for the memory budget. It is fixed, so that the limits do not depend on the machine. */
    private long heapBytes = 1 << 30;

    /** @param changed settings, each as {@code key=value} */
    static ServerFixture with(String... changed) {
        ServerFixture fixture = new ServerFixture();
        for (String setting : changed) {
            int equals = setting.indexOf('=');
            fixture.settings.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        return fixture;
    }

    /** Sets the heap size from which the memory budget is derived. */
    ServerFixture withHeapBytes(long bytes) {
        heapBytes = bytes;
        return this;
    }

    /** Makes the server act as a cluster node that gets its leader information from {@code newLeadership}. */
    ServerFixture ledBy(Leadership newLeadership) {
        leadership = newLeadership;
        return this;
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        directory = Files.createTempDirectory(Path.of("target"), "broker-").toAbsolutePath();
        settings.put(NodeSettings.DATA_DIR.key(), directory.toString());
        start();
    }

    /** Starts the broker and its server on the existing data directory. */
    void start() {
        Configuration configuration = configuration();
        BrokerPlatform real = BrokerPlatform.real(BrokerListener.NONE);
        BrokerPlatform platform = new BrokerPlatform(
                disk, real.clock(), real.nanoClock(), real.random(), real.newNodeId(), real.listener(), leadership);
        broker = Broker.open(BrokerConfig.from(configuration, heapBytes), platform, ignored -> store);
        NodeTls tls = tls(configuration);
        sessions = new Sessions(
                broker,
                SessionConfig.from(configuration),
                tls.peers()::isNode,
                ExternalUsers.NONE,
                Audit.NONE,
                new SessionPlatform(() -> Instant.now().plus(sessionClockLead), System::nanoTime, new SecureRandom()));
        server = GrpcServer.start(GrpcConfig.from(configuration), broker, sessions, tls);
        channel = newChannel();
    }

    private static NodeTls tls(Configuration configuration) {
        return NodeTls.from(configuration, NodeFiles.certificates(configuration, new HostAndPort("127.0.0.1", 7800)));
    }

    private Configuration configuration() {
        return Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        disk.releaseFsyncs();
        stop();
        disk.deleteTree(directory);
    }

    /** Closes the clients, the server and the broker, in that order. */
    void stop() throws IOException {
        channels.forEach(ManagedChannel::shutdownNow);
        channels.clear();
        server.close();
        broker.close();
    }

    Broker broker() {
        return broker;
    }

    /** Sets the clock for credentials ahead, and ends the calls whose credentials have then expired. */
    void expireCredentials(Duration lead) {
        sessionClockLead = lead;
        sessions.endUnauthorized();
    }

    Sessions sessions() {
        return sessions;
    }

    GrpcServer server() {
        return server;
    }

    InMemoryCheckpointStore store() {
        return store;
    }

    FaultyDisk disk() {
        return disk;
    }

    Path directory() {
        return directory;
    }

    GrpcConfig config() {
        return GrpcConfig.from(configuration());
    }

    InetSocketAddress address() {
        return server.addresses().get(0);
    }

    /** Returns the channel that the fixture's stubs share. */
    ManagedChannel channel() {
        return channel;
    }

    /** Opens a separate connection to the server. */
    ManagedChannel newChannel() {
        return newChannel(address(), builder -> {});
    }

    ManagedChannel newChannel(Consumer<NettyChannelBuilder> options) {
        return newChannel(address(), options);
    }

    /** Opens a connection to the given address, for example to a proxy in front of the server. */
    ManagedChannel newChannel(InetSocketAddress address, Consumer<NettyChannelBuilder> options) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address)
                .usePlaintext()
                .maxInboundMessageSize(64 << 20)
                .directExecutor();
        options.accept(builder);
        ManagedChannel created = builder.build();
        channels.add(created);
        return created;
    }

    MessageQueueServiceBlockingStub queue() {
        return queue(channel);
    }

    static MessageQueueServiceBlockingStub queue(ManagedChannel channel) {
        return MessageQueueServiceGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    MessageQueueServiceFutureStub futures() {
        return MessageQueueServiceGrpc.newFutureStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    MessageQueueServiceStub calls() {
        return MessageQueueServiceGrpc.newStub(channel);
    }

    /** Opens a subscription that reads all messages as they arrive. */
    SubscribeClient subscribe(SubscribeRequest request) {
        return SubscribeClient.reading(calls(), request);
    }

    /** Describes a group for a wait. It may not exist before its first member has joined, or after its last has left. */
    DescribeConsumerGroupResponse groupOrEmpty(String group) {
        try {
            return queue().describeConsumerGroup(Requests.describeGroup(group));
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw e;
            }
            return DescribeConsumerGroupResponse.getDefaultInstance();
        }
    }

    void createTopic(String name, int partitions) {
        queue().createTopic(Requests.topic(name, partitions).build());
    }

    PublishResponse publish(String topic, String payload) {
        return queue().publish(Requests.message(topic, payload).build());
    }

    /** Publishes the given number of messages, without waiting for each response before sending the next. */
    void fill(String topic, int messages, int bytesEach) throws Exception {
        var request = Requests.message(topic, new byte[bytesEach]).build();
        List<Future<PublishResponse>> responses = new ArrayList<>();
        for (int i = 0; i < messages; i++) {
            responses.add(futures().publish(request));
        }
        for (var response : responses) {
            response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }
}
