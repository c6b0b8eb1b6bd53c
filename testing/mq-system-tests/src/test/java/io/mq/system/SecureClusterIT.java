package io.mq.system;

import static io.mq.system.ClusterServers.SIZE;
import static io.mq.system.ClusterServers.SOON;
import static io.mq.system.ExpectedStatuses.outage;
import static io.mq.system.SecureIT.change;
import static io.mq.system.SecureIT.get;
import static io.mq.system.SecureIT.listTopics;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.mq.core.tls.OpenSsl;
import io.mq.proto.Message;
import io.mq.proto.PublishRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.SubscribeRequest;
import io.mq.system.chaos.workload.Pace;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.SecuredDirectory;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a three-node cluster that was set up with {@code mq secure}. The nodes require authentication, and use TLS both
 * with clients and with each other.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SecureClusterIT {

    private static final String KEY = "ec -pkeyopt ec_paramgen_curve:P-256";

    /** Without a limit, the producers would occupy every core while the test waits for six certificate reloads. */
    private static final Pace LOAD = new Pace(1, Duration.ofMillis(50));

    private final List<ServerProcess> nodes = new ArrayList<>();

    private Path directory;
    private ClusterServers cluster;
    private OpenSsl files;
    private Login administrator;
    private Path secret;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        cluster = new ClusterServers(directory);
        files = OpenSsl.in(directory.resolve("files"));
        String authority = files.file("authority").toString();
        administrator = SecuredDirectory.secure(cluster.options(0), "--new-authority", authority);
        SecuredDirectory.secure(cluster.options(1), "--authority", authority);
        SecuredDirectory.secure(cluster.options(2), "--authority", authority);
        Files.copy(administrator.authorities().orElseThrow(), files.file("ca.pem"));
        // Let all nodes read the first administrator's credentials from one shared file, as the Kubernetes manifests
        // do. The nodes must not delete that file.
        secret = Files.move(securityFile(0, "first-administrator.properties"), directory.resolve("secret"));
        for (int i = 0; i < SIZE; i++) {
            cluster.set(i, "mq.access.first-administrator-file", secret.toString());
            nodes.add(cluster.launch(i));
        }
        for (ServerProcess node : nodes) {
            node.awaitReady();
            await().atMost(SOON)
                    .pollInterval(ClusterServers.REST_POLL)
                    .untilAsserted(() ->
                            assertThat(curl(node, "/health/ready").output()).contains("\"UP\""));
            await().atMost(SOON)
                    .pollInterval(ClusterServers.REST_POLL)
                    .until(() -> listTopics(node, administrator) == Status.Code.OK);
        }
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    private Path securityFile(int node, String name) {
        return cluster.options(node).dataDirectory().resolve("security").resolve(name);
    }

    private ProgramRun curl(ServerProcess node, String options) throws IOException {
        String password = Files.readString(administrator.secret().orElseThrow());
        return ProgramRun.in(
                files.directory(),
                "curl -sS --max-time 90 --cacert ca.pem --user admin:%s %s%s"
                        .formatted(password, node.httpUrl(), options));
    }

    @Test
    @Order(Order.DEFAULT - 1)
    void anyNodeServesAnyCall() throws IOException {
        for (int i = 0; i < SIZE; i++) {
            publishAndRead(nodes.get(i), "t" + i);
        }

        assertThat(nodes)
                .filteredOn(this::hasForwardedCalls)
                .as("nodes that have forwarded calls")
                .hasSize(SIZE - 1);
    }

    @Test
    void nodesShareAdministratorAndPasswordChangeEndsStreamsOnAllNodes() throws Exception {
        try (TestClient client = client(nodes.get(1))) {
            client.createTopic("orders", 1);
        }

        for (ServerProcess node : nodes) {
            assertThat(get(node, administrator, "/api/v1/topics/orders").statusCode())
                    .isEqualTo(200);
            assertAdministers(node, administrator);
        }
        assertThat(secret).exists();
        assertNewPasswordEndsStreams();
    }

    /** Asserts that a node can create and list users, even if it is a follower. */
    private static void assertAdministers(ServerProcess server, Login login) throws Exception {
        String name = "user" + server.pid();
        HttpRequest create = login.request(URI.create(server.httpUrl() + "/api/v1/access/users"))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"name\":\"" + name + "\"}"))
                .build();
        assertThat(login.http().send(create, BodyHandlers.discarding()).statusCode())
                .isEqualTo(201);
        assertThat(get(server, login, "/api/v1/access/users").body()).contains(name);
    }

    /**
     * Asserts that changing a password ends the user's streams on all nodes, including the two nodes that do not lead
     * the topic's partition.
     */
    private void assertNewPasswordEndsStreams() throws Exception {
        List<TestClient> clients = new ArrayList<>();
        try {
            var alices = subscribeEverywhere("alice", clients);
            var bobs = subscribeEverywhere("bob", clients);
            TestClient publisher = new TestClient(
                    administrator.channel(nodes.get(0).grpcAddress()).build());
            clients.add(publisher);
            publisher.publish("orders", "before");
            alices.forEach(subscription -> subscription.atLeast(1));
            bobs.forEach(subscription -> subscription.atLeast(1));

            for (ServerProcess server : nodes) {
                change(server, administrator, "PATCH", "access/users/alice", "{'password':'new'}");
            }

            assertThat(alices)
                    .extracting(subscription -> subscription.awaitEnd().getCode())
                    .containsOnly(Status.Code.UNAUTHENTICATED);
            publisher.publish("orders", "after");
            bobs.forEach(subscription -> subscription.atLeast(2));
            assertThat(alices)
                    .allSatisfy(
                            subscription -> assertThat(subscription.atLeast(1)).hasSize(1));
        } finally {
            clients.forEach(TestClient::close);
        }
    }

    /** Creates a user, subscribes as that user at every node, and adds the new clients to {@code clients}. */
    private List<RecordingCall<SubscribeRequest, Message>> subscribeEverywhere(String user, List<TestClient> clients)
            throws Exception {
        change(
                nodes.get(0),
                administrator,
                "POST",
                "access/users",
                "{'name':'%s','password':'old','roles':['consumer']}".formatted(user));
        Path password = Files.writeString(directory.resolve(user), "old");
        Login login = new Login(administrator.authorities(), Optional.of(user), Optional.of(password));
        List<RecordingCall<SubscribeRequest, Message>> subscriptions = new ArrayList<>();
        for (ServerProcess server : nodes) {
            await().atMost(SOON).until(() -> listTopics(server, login) == Status.Code.OK);
            TestClient client =
                    new TestClient(login.channel(server.grpcAddress()).build());
            clients.add(client);
            subscriptions.add(RecordingCall.subscribe(
                    client,
                    SubscribeRequest.newBuilder()
                            .setTopic("orders")
                            .setStart(StartPosition.newBuilder().setEarliest(true))));
        }
        return subscriptions;
    }

    /** Exports a CA that {@code mq secure} created as PEM files, so that openssl can sign certificates with it. */
    private void exportAuthority(String name) throws IOException, InterruptedException {
        String export = "pkcs12 -in authority/%s.p12 -passin file:authority/password ".formatted(name);
        files.run(export + "-nokeys -out %s.pem".formatted(name));
        files.run(export + "-nocerts -nodes -out %s.key".formatted(name));
    }

    /** Atomically replaces a node's certificate file. */
    private void install(String certificate, int node, String name) throws IOException {
        Path next = files.join("next", certificate + ".key", certificate + ".pem");
        Files.move(next, securityFile(node, name), StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void noCallFailsWhileCertificatesChange() throws Exception {
        exportAuthority("clients");
        exportAuthority("nodes");
        files.certificate("new-server", "clients", KEY, "subjectAltName=IP:127.0.0.1");
        files.certificate("new-node", "nodes", KEY, "subjectAltName=IP:127.0.0.1");
        AtomicBoolean isOver = new AtomicBoolean();
        List<CompletableFuture<Long>> producers = IntStream.range(0, SIZE)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> publishUntil(isOver, client(nodes.get(i)), "load" + i), task -> new Thread(task).start()))
                .toList();
        try {
            for (int i = 0; i < SIZE; i++) {
                install("new-server", i, "server.pem");
                install("new-node", i, "node.pem");
                awaitCertificate(nodes.get(i), "localhost", "new-server");
                awaitCertificate(nodes.get(i), "node.mq.invalid", "new-node");
            }
        } finally {
            isOver.set(true);
        }
        assertThat(producers).allSatisfy(producer -> assertThat(producer.join()).isPositive());
    }

    private void awaitCertificate(ServerProcess node, String askedName, String subject) {
        String command =
                "openssl s_client -alpn h2 -connect %s -servername %s".formatted(node.grpcAddress(), askedName);
        await().atMost(SOON)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(
                                ProgramRun.in(files.directory(), command).output())
                        .contains("subject=CN = " + subject));
    }

    /** Publishes without retries. Each call must succeed and return the next offset. */
    private long publishUntil(AtomicBoolean isOver, TestClient client, String topic) {
        try (client) {
            client.createTopic(topic, 1);
            PublishRequest message = PublishRequest.newBuilder()
                    .setTopic(topic)
                    .setPayload(ByteString.copyFromUtf8("load"))
                    .build();
            long published = 0;
            while (!isOver.get()) {
                assertThat(client.calls().publish(message).getOffset()).isEqualTo(published++);
                LOAD.await(published);
            }
            return published;
        }
    }

    private TestClient client(ServerProcess node) {
        return new TestClient(administrator.channel(node.grpcAddress()).build());
    }

    private void publishAndRead(ServerProcess node, String topic) throws IOException {
        try (TestClient client = client(node)) {
            await().atMost(SOON)
                    // The node may not have applied the feature level or the user yet.
                    .ignoreExceptionsMatching(
                            outage(Code.FAILED_PRECONDITION, Code.UNAUTHENTICATED, Code.PERMISSION_DENIED))
                    .until(() -> {
                        client.createTopic(topic, 1);
                        return true;
                    });
            client.publish(topic, "by-grpc");
        }
        String messages = "/api/v1/topics/" + topic + "/messages";
        assertThat(curl(node, messages + " -H content-type:text/plain --data by-rest")
                        .output())
                .contains("\"offset\":1");
        assertThat(curl(node, "/api/v1/topics/" + topic + "/partitions/0/messages?encoding=utf8")
                        .output())
                .contains("by-grpc", "by-rest");
    }

    private boolean hasForwardedCalls(ServerProcess node) {
        try {
            return !curl(node, "/metrics").output().contains("mq_forwarded_calls_total 0.0");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
