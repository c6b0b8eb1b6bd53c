package io.mq.system.containers;

import static io.mq.core.error.ExpectedErrors.type;
import static io.mq.system.containers.StockNode.CONTEXT_ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.DescribeCallerRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PublishRequest;
import io.mq.system.adapter.AdapterContract;
import io.mq.system.arquillian.MqServerContainer;
import io.mq.system.arquillian.TestEar;
import io.mq.testkit.process.Login;
import io.mq.web.HalfClosingClient;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionTimeoutException;
import org.jboss.arquillian.container.test.api.Deployer;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.container.test.api.RunAsClient;
import org.jboss.arquillian.junit5.ArquillianExtension;
import org.jboss.arquillian.test.api.ArquillianResource;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.importer.ZipImporter;
import org.jboss.shrinkwrap.api.spec.EnterpriseArchive;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * One contract for mq.ear on Payara Server and mq.war on Payara Micro. The three servers form one cluster.
 * Their logs are kept in {@code target/stock-logs}.
 */
@ExtendWith(ArquillianExtension.class)
@RunAsClient
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StockServersIT {

    /** How often mq is redeployed on each server. */
    private static final int REDEPLOYMENTS = Integer.getInteger("mq.system.redeployments", 1);

    /** The servers' HTTP thread pools have up to 200 threads. */
    private static final int MORE_THAN_THE_POOL = 210;

    /** The shared state that mq must not change, as names of {@link Neighbour}'s reports. */
    private static final List<String> SHARED_STATE = List.of("properties", "logging", "listeners");

    private static final List<StockNode> NODES = new ArrayList<>();

    /** Each server's reports from before the first deployment. */
    private static final Map<StockNode, Map<String, List<String>>> BEFORE = new HashMap<>();

    @TempDir
    private static Path directory;

    private static boolean isClusterMissing;
    private static Login administrator;

    @ArquillianResource
    private Deployer deployer;

    @Deployment(name = "server", managed = false, testable = false)
    static EnterpriseArchive server() {
        return built(EnterpriseArchive.class, "server.ear", "mq.system.ear").addAsLibrary(TestEar.companyUsers());
    }

    @Deployment(name = "micro-1", managed = false, testable = false)
    static WebArchive micro1() {
        return war("micro-1.war").addAsLibrary(TestEar.companyUsers());
    }

    @Deployment(name = "micro-2", managed = false, testable = false)
    static WebArchive micro2() {
        return war("micro-2.war").addAsLibrary(TestEar.companyUsers());
    }

    private static WebArchive war(String name) {
        String descriptor = "<payara-web-app><context-root>%s</context-root></payara-web-app>".formatted(CONTEXT_ROOT);
        return built(WebArchive.class, name, "mq.system.war")
                .addAsWebInfResource(new StringAsset(descriptor), "payara-web.xml");
    }

    private static <T extends Archive<T>> T built(Class<T> type, String name, String property) {
        return ShrinkWrap.create(ZipImporter.class, name)
                .importFrom(new File(System.getProperty(property)))
                .as(type);
    }

    @BeforeAll
    static void startServers() throws IOException {
        NODES.add(StockNode.on("server", new PayaraServer(directory.resolve("server"))));
        NODES.add(StockNode.on("micro-1", new PayaraMicro(directory.resolve("micro-1"))));
        NODES.add(StockNode.on("micro-2", new PayaraMicro(directory.resolve("micro-2"))));
        String authority = directory.resolve("authority").toString();
        administrator = NODES.get(0).launch(NODES, "--new-authority", authority);
        NODES.get(1).launch(NODES, "--authority", authority);
        NODES.get(2).launch(NODES, "--authority", authority);
        for (StockNode node : NODES) {
            MqServerContainer.route(node.name(), node.server());
            node.server()
                    .await()
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptionsMatching(type(IOException.class))
                    .untilAsserted(() -> node.report("threads"));
            BEFORE.put(node, SHARED_STATE.stream().collect(Collectors.toMap(report -> report, node::report)));
        }
    }

    /** Skips the other tests if the first one has failed, so that they do not each wait for a timeout. */
    @BeforeEach
    void requireCluster() {
        assumeFalse(isClusterMissing, "the cluster has not started");
    }

    @AfterAll
    static void stopServers() {
        NODES.forEach(node -> node.server().close());
    }

    private static void awaitReady(StockNode node) throws IOException {
        node.server().awaitDeployment();
        node.server().await().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> {
            assertThat(node.getFromServer("/health/ready").statusCode())
                    // A secured node's health response does not say why it is not ready.
                    .as(() -> NODES.get(0).get(administrator, "/api/v1/cluster").body())
                    .isEqualTo(200);
            assertThat(node.get(administrator, "/api/v1/topics").body()).contains("\"topics\"");
        });
    }

    /** The other tests use this deployment. */
    @Test
    @Order(0)
    void threeServersFormOneCluster() throws IOException {
        isClusterMissing = true;
        NODES.forEach(node -> deployer.deploy(node.name()));

        for (StockNode node : NODES) {
            awaitReady(node);
        }
        assertThat(NODES.get(0).get(administrator, "/api/v1/cluster").body()).contains("server", "micro-1", "micro-2");
        isClusterMissing = false;
    }

    @ParameterizedTest
    @FieldSource("NODES")
    void messagesPublishedOverGrpcAndRestAreReadableAtEveryNode(StockNode node) {
        String topic = "/api/v1/topics/" + node.name();
        // Use a plain channel, because the Java client would connect to the leader instead of this node.
        ManagedChannel channel = administrator.channel(node.grpcAddress()).build();
        try {
            MessageQueueServiceBlockingStub mq = MessageQueueServiceGrpc.newBlockingStub(channel);
            mq.createTopic(CreateTopicRequest.newBuilder()
                    .setName(node.name())
                    .setPartitions(1)
                    .build());
            mq.publish(PublishRequest.newBuilder()
                    .setTopic(node.name())
                    .setPayload(ByteString.copyFromUtf8("by-grpc"))
                    .build());
        } finally {
            channel.shutdownNow();
        }

        assertThat(node.post(administrator, topic + "/messages", "by-rest").body())
                .contains("\"offset\":1");

        for (StockNode reader : NODES) {
            assertThat(reader.get(administrator, topic + "/partitions/0/messages?encoding=utf8")
                            .body())
                    .as(reader.name())
                    .contains("by-grpc", "by-rest");
        }
    }

    @ParameterizedTest
    @FieldSource("NODES")
    void kafkaClientsSignInProduceAndConsumeInAGroup(StockNode node) throws Exception {
        String topic = "kafka-" + node.name();
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers", node.kafkaAddress(),
                "security.protocol", "SASL_SSL",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location",
                        administrator.authorities().orElseThrow().toString(),
                "sasl.mechanism", "PLAIN",
                "compression.type", "snappy",
                "group.id", topic,
                "group.protocol", "consumer",
                "auto.offset.reset", "earliest"));
        settings.put(
                "sasl.jaas.config",
                "%s required username='%s' password='%s';"
                        .formatted(
                                PlainLoginModule.class.getName(),
                                administrator.user().orElseThrow(),
                                Files.readString(administrator.secret().orElseThrow())
                                        .strip()));
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>(topic, "by-kafka")).get();
            consumer.subscribe(List.of(topic));

            assertThat(consumer.poll(Duration.ofMinutes(1)))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("by-kafka");
        }
    }

    @ParameterizedTest
    @FieldSource("NODES")
    void consoleAndOpenApiAreServedUnderTheContextRoot(StockNode node) {
        Stream<String> files = Pattern.compile("(?:href|src)=\"(console/[^\"]+)")
                .matcher(node.get(Login.NONE, "/").body())
                .results()
                .map(link -> "/" + link.group(1));

        assertThat(files)
                .isNotEmpty()
                .allMatch(file -> node.get(Login.NONE, file).statusCode() == 200);
        assertThat(node.get(administrator, "/openapi").body().lines())
                .anyMatch(line -> line.endsWith("url: " + CONTEXT_ROOT));
        assertThat(node.getFromServer("/openapi").statusCode()).isEqualTo(200);
        assertThat(node.get(administrator, "/metrics%3F.jsp").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @FieldSource("NODES")
    void clientThatHalfClosesIsServed(StockNode node) throws IOException {
        URI url = URI.create(node.server().url());
        String credentials = administrator
                .request(url)
                .build()
                .headers()
                .firstValue("Authorization")
                .orElseThrow();

        new HalfClosingClient(
                        SocketFactory.getDefault(),
                        url.getPort(),
                        CONTEXT_ROOT,
                        "HTTP/1.1",
                        "Authorization: " + credentials)
                .check();
    }

    @ParameterizedTest
    @FieldSource("NODES")
    void stalledUploadsLeaveTheServersThreadPoolFree(StockNode node) throws IOException {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < MORE_THAN_THE_POOL; i++) {
                stalled.add(node.sendRaw(
                        "POST " + CONTEXT_ROOT + "/api/v1/topics HTTP/1.1\r\nHost: mq\r\nContent-Length: 9\r\n\r\n{"));
            }

            assertThat(node.report("properties")).isNotEmpty();

            // No upload had to time out before the other application got a thread.
            stalled.get(0).setSoTimeout(1);
            assertThatThrownBy(stalled.get(0).getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @FieldSource("NODES")
    void pipelinedRequestsAreAllAnswered(StockNode node) throws IOException {
        String head = "GET " + CONTEXT_ROOT + "/api/v1/health HTTP/1.1\r\nHost: mq\r\n";

        try (Socket socket = node.sendRaw((head + "\r\n").repeat(9) + head + "Connection: close\r\n\r\n")) {
            String responses = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(Pattern.compile("HTTP/1.1 ").matcher(responses).results())
                    .hasSize(10);
        }
    }

    @ParameterizedTest
    @FieldSource("NODES")
    void healthAndMetricsDescribeTheBroker(StockNode node) {
        for (String check : List.of("live", "ready", "started")) {
            assertThat(node.getFromServer("/health/" + check).body())
                    .contains("mq-broker")
                    .doesNotContain("DOWN");
        }
        assertThat(node.get(administrator, "/metrics").body()).contains("mq_ready 1.0");
    }

    @ParameterizedTest
    @FieldSource("NODES")
    void signInIsRequiredAndUsesTheAddedIdentityStore(StockNode node) throws IOException {
        Path password = Files.writeString(node.server().directory.resolve("carol"), "right");
        Login carol = new Login(administrator.authorities(), Optional.of("carol"), Optional.of(password));
        ManagedChannel channel = carol.channel(node.grpcAddress()).build();
        try {
            assertThat(AdminServiceGrpc.newBlockingStub(channel)
                            .describeCaller(DescribeCallerRequest.getDefaultInstance())
                            .getRolesList())
                    .containsExactly("viewer");
        } finally {
            channel.shutdownNow();
        }
        assertThat(node.get(carol, "/api/v1/access/me").body()).contains("carol", "viewer");
        assertThat(node.get(carol, "/api/v1/access/users").statusCode()).isEqualTo(403);
        assertThat(node.get(Login.NONE, "/api/v1/topics").statusCode()).isEqualTo(401);
        assertThat(node.get(Login.NONE, "/metrics").statusCode()).isEqualTo(401);
        Files.writeString(password, "wrong");
        assertThat(node.get(carol, "/api/v1/access/me").statusCode()).isEqualTo(401);
    }

    @ParameterizedTest
    @FieldSource("NODES")
    @Order(Order.DEFAULT + 1)
    void listenersSystemPropertiesAndLogSettingsAreUnchanged(StockNode node) {
        List<String> changes = new ArrayList<>();
        for (String report : SHARED_STATE) {
            List<String> before = BEFORE.get(node).get(report);
            List<String> now = node.report(report);
            now.stream().filter(line -> !before.contains(line)).forEach(line -> changes.add("added " + line));
            before.stream().filter(line -> !now.contains(line)).forEach(line -> changes.add("removed " + line));
        }

        // Payara Server's JMX connector starts in the background, possibly during or after the first report. It sets
        // randomIDs permanently, and the host name only while it exports an object.
        changes.removeIf(change -> change.matches("(added|removed) java\\.rmi\\.server\\.(randomIDs|hostname)=.*"));
        assertThat(changes).isEmpty();
    }

    /** The last test also checks that the adapter leaves no thread behind. */
    @ParameterizedTest
    @FieldSource("NODES")
    @Order(Order.DEFAULT + 2)
    void resourceAdapterConnectsApplicationsToTheCluster(StockNode node) throws IOException {
        StockServer server = node.server();
        String url = "%s?caFile=%s&user=%s&password=%s"
                .formatted(
                        node.grpcAddress(),
                        administrator.authorities().orElseThrow(),
                        administrator.user().orElseThrow(),
                        Files.readString(administrator.secret().orElseThrow()).strip());
        server.deploy("mq-ra", AdapterContract.adapterFor(url));
        server.awaitDeployment();
        server.deploy("office", AdapterContract.application());
        server.awaitDeployment();
        try {
            AdapterContract.verify(server.url());
        } finally {
            server.undeploy("office");
            server.undeploy("mq-ra");
        }
    }

    @Test
    @Order(Order.DEFAULT + 3)
    @Timeout(value = 2, unit = TimeUnit.HOURS) // The number of redeployments is open, and each wait has its own limit.
    void redeploymentsUnderLoadLoseNothing() throws IOException, InterruptedException {
        try (Traffic traffic = new Traffic(NODES, administrator)) {
            for (int round = 0; round < REDEPLOYMENTS; round++) {
                for (StockNode node : NODES) {
                    deployer.undeploy(node.name());
                    deployer.deploy(node.name());
                    awaitReady(node);
                }
            }
            traffic.assertNothingIsLost();
        }
    }

    @ParameterizedTest
    @FieldSource("NODES")
    @Order(Order.DEFAULT + 4)
    void undeploymentReleasesPortsThreadsAndClassLoaders(StockNode node) throws IOException {
        assertThat(node.report("threads")).isNotEmpty();
        assertThat(node.report("class-loaders")).isNotEmpty();

        deployer.undeploy(node.name());

        for (int port : node.ports()) {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        }
        try {
            node.server()
                    .await()
                    .atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertIsUnloaded(node));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "%s shows what refers to mq".formatted(node.server().dumpHeap()), e);
        }
    }

    /** Payara's own identity store must not count as a way to sign in. */
    @Test
    @Order(Order.DEFAULT + 5)
    void nodeWithoutSignInServesOnlyLoopbackUnderItsOwnNames() throws IOException {
        for (StockNode node : NODES) {
            node.server()
                    .deploy(
                            node.server() instanceof PayaraServer
                                    ? built(EnterpriseArchive.class, "open.ear", "mq.system.ear")
                                            .addAsLibrary(node.settingsWithoutSignIn())
                                    : war("open.war").addAsLibrary(node.settingsWithoutSignIn()));
        }

        for (StockNode node : NODES) {
            node.server().awaitDeployment();
            node.server()
                    .await()
                    .untilAsserted(() -> assertThat(
                                    node.getFromServer("/health/ready").statusCode())
                            // A stock server's health response does not say why the node is not ready.
                            .as(() -> node.get(Login.NONE, "/api/v1/health").body())
                            .isEqualTo(200));
            for (String path : List.of("/api/v1/topics", "/api/v1/health", "/metrics", "/")) {
                String what = node + " " + path;
                assertThat(node.status(path, "Host: localhost")).as(what).isEqualTo(200);
                assertThat(node.status(path, "Host: other.example")).as(what).isEqualTo(403);
                assertThat(node.status(path, "Host: localhost\r\nX-Forwarded-For: 192.0.2.1"))
                        .as(what)
                        .isEqualTo(403);
            }
        }
    }

    private static void assertIsUnloaded(StockNode node) {
        assertThat(node.report("threads")).isEmpty();
        useEveryHttpThread(node);
        // Caches in the JDK and in Payara can retain one deployment, however many there were.
        assertThat(node.report("class-loaders")).hasSizeLessThanOrEqualTo(1);
    }

    /**
     * Each HTTP thread keeps its last request in Grizzly's {@code CometContext}, and with it the exception that closed the
     * connection, whose stack trace can hold mq's classes. Idle threads take requests in turn.
     */
    private static void useEveryHttpThread(StockNode node) {
        for (int i = 0; i < MORE_THAN_THE_POOL; i++) {
            assertThat(node.report("properties")).isNotEmpty();
        }
    }
}
