package io.mq.system;

import static io.mq.system.ClusterServers.SIZE;
import static io.mq.system.ClusterServers.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.mq.core.tls.OpenSsl;
import io.mq.proto.PublishRequest;
import io.mq.system.process.Login;
import io.mq.system.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real servers that speak nothing but TLS, with clients and with each other. */
class TlsClusterIT {

    private static final String KEY = "ec -pkeyopt ec_paramgen_curve:P-256";

    @TempDir
    private Path directory;

    private static ProgramRun curl(OpenSsl files, ServerProcess server, String options) throws IOException {
        return ProgramRun.in(files.directory(), "curl -sS --max-time 30 --cacert ca.pem " + server.httpUrl() + options);
    }

    @Test
    void anyNodeServesAnyCallAlsoWhileCertificatesChange() throws Exception {
        OpenSsl files = OpenSsl.in(directory.resolve("files"));
        files.authority("ca");
        files.authority("nodes");
        files.certificate("server", "ca", KEY, "subjectAltName=IP:127.0.0.1");
        files.certificate("node", "nodes", KEY, "subjectAltName=IP:127.0.0.1");
        try (ClusterServers servers =
                new ClusterServers(directory, "--cluster-tls-truststore=" + files.file("nodes.pem"))) {
            List<ServerProcess> nodes = new ArrayList<>();
            for (int i = 0; i < SIZE; i++) {
                servers.set(i, "mq.tls.certificate", install(files, "server", "clients-" + i));
                servers.set(i, "mq.cluster.tls.keystore", install(files, "node", "nodes-" + i));
                nodes.add(servers.launch(i));
            }
            for (ServerProcess node : nodes) {
                node.awaitReady();
                await().atMost(SOON)
                        .untilAsserted(() -> assertThat(
                                        curl(files, node, "/health/ready").output())
                                .contains("\"UP\""));
            }
            for (int i = 0; i < SIZE; i++) {
                publishAndRead(files, nodes.get(i), "t" + i);
            }
            assertThat(nodes)
                    .filteredOn(node -> isPassingOn(files, node))
                    .as("nodes that have passed calls on")
                    .hasSize(SIZE - 1);
            changeCertificatesUnderLoad(files, nodes);
        }
    }

    /** Replaces a node's file in one step, and answers its path. */
    private static String install(OpenSsl files, String certificate, String name) throws IOException {
        Path next = files.join("next", certificate + ".key", certificate + ".pem");
        return Files.move(next, files.file(name), StandardCopyOption.ATOMIC_MOVE)
                .toString();
    }

    private static void changeCertificatesUnderLoad(OpenSsl files, List<ServerProcess> nodes) throws Exception {
        files.certificate("new-server", "ca", KEY, "subjectAltName=IP:127.0.0.1");
        files.certificate("new-node", "nodes", KEY, "subjectAltName=IP:127.0.0.1");
        AtomicBoolean isOver = new AtomicBoolean();
        List<CompletableFuture<Long>> producers = IntStream.range(0, SIZE)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> publishUntil(isOver, client(files, nodes.get(i)), "load" + i),
                        task -> new Thread(task).start()))
                .toList();
        try {
            for (int i = 0; i < SIZE; i++) {
                install(files, "new-server", "clients-" + i);
                install(files, "new-node", "nodes-" + i);
                awaitShown(files, nodes.get(i), "localhost", "new-server");
                awaitShown(files, nodes.get(i), "node.mq.invalid", "new-node");
            }
        } finally {
            isOver.set(true);
        }
        assertThat(producers).allSatisfy(producer -> assertThat(producer.join()).isPositive());
    }

    private static void awaitShown(OpenSsl files, ServerProcess node, String askedName, String subject) {
        String command =
                "openssl s_client -alpn h2 -connect %s -servername %s".formatted(node.grpcAddress(), askedName);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(
                                ProgramRun.in(files.directory(), command).output())
                        .contains("subject=CN = " + subject));
    }

    /** No call is tried twice: each has to succeed, with the next offset. */
    private static long publishUntil(AtomicBoolean isOver, TestClient client, String topic) {
        try (client) {
            client.createTopic(topic, 1);
            PublishRequest message = PublishRequest.newBuilder()
                    .setTopic(topic)
                    .setPayload(ByteString.copyFromUtf8("load"))
                    .build();
            long published = 0;
            while (!isOver.get()) {
                assertThat(client.calls().publish(message).getOffset()).isEqualTo(published++);
            }
            return published;
        }
    }

    private static TestClient client(OpenSsl files, ServerProcess node) {
        Login login = new Login(Optional.of(files.file("ca.pem")), Optional.empty(), Optional.empty());
        return new TestClient(login.channel(node.grpcAddress()).build());
    }

    private static void publishAndRead(OpenSsl files, ServerProcess node, String topic) throws IOException {
        try (TestClient client = client(files, node)) {
            await().atMost(SOON)
                    .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .until(() -> {
                        client.createTopic(topic, 1);
                        return true;
                    });
            client.publish(topic, "by-grpc");
        }
        String messages = "/api/v1/topics/" + topic + "/messages";
        assertThat(curl(files, node, messages + " -H content-type:text/plain --data by-rest")
                        .output())
                .contains("\"offset\":1");
        assertThat(curl(files, node, "/api/v1/topics/" + topic + "/partitions/0/messages?encoding=utf8")
                        .output())
                .contains("by-grpc", "by-rest");
    }

    private static boolean isPassingOn(OpenSsl files, ServerProcess node) {
        try {
            return !curl(files, node, "/metrics").output().contains("mq_forwarded_calls_total 0.0");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
