package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.system.process.Login;
import io.mq.system.process.Ports;
import io.mq.system.process.SecuredDirectory;
import io.mq.system.process.ServerOptions;
import io.mq.system.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mq secure}, and the servers that start in the directories afterwards. */
class SecureIT {

    /** Servers that boot at once on two cores take half a minute each. */
    private static final Duration SOON = Duration.ofSeconds(120);

    @TempDir
    private Path directory;

    private static HttpResponse<String> get(ServerProcess server, Login login, String path) throws Exception {
        return login.http()
                .send(login.request(URI.create(server.httpUrl() + path)).build(), BodyHandlers.ofString());
    }

    private static Status.Code listTopics(ServerProcess server, Login login) {
        ManagedChannel channel = login.channel(server.grpcAddress()).build();
        try {
            MessageQueueServiceGrpc.newBlockingStub(channel).listTopics(ListTopicsRequest.getDefaultInstance());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void securedServerTakesNobodyButWhoKnowsThePassword() throws Exception {
        ServerOptions options = ServerOptions.in(directory);
        Login administrator = SecuredDirectory.secure(options);
        Login nobody = new Login(administrator.authorities(), Optional.empty(), Optional.empty());
        Path guess = Files.writeString(directory.resolve("guess"), "guess");
        Login guesser = new Login(administrator.authorities(), administrator.user(), Optional.of(guess));
        for (int life = 0; life < 2; life++) {
            try (ServerProcess server = ServerProcess.start(options)) {
                assertThat(server.httpUrl()).startsWith("https://");
                assertThat(get(server, administrator, "/api/v1/topics").statusCode())
                        .isEqualTo(200);
                assertThat(get(server, nobody, "/api/v1/topics").statusCode()).isEqualTo(401);
                assertThat(get(server, guesser, "/api/v1/topics").statusCode()).isEqualTo(401);
                for (String page : List.of("/metrics", "/openapi", "//metrics", "/health/../metrics")) {
                    assertThat(get(server, nobody, page).statusCode()).as(page).isEqualTo(401);
                }
                assertThat(get(server, nobody, "/health").body()).contains("UP").doesNotContain("data");
                assertThat(listTopics(server, administrator)).isEqualTo(Status.Code.OK);
                assertThat(listTopics(server, nobody)).isEqualTo(Status.Code.UNAUTHENTICATED);
                assertThat(listTopics(server, guesser)).isEqualTo(Status.Code.UNAUTHENTICATED);
                assertThat(listTopics(server, Login.NONE)).isEqualTo(Status.Code.UNAVAILABLE);
                assertNamesForgeNoLines(server, administrator);
            }
            assertThat(options.dataDirectory().resolve("security/first-administrator.properties"))
                    .doesNotExist();
        }
    }

    /** A name with a line break in it makes no header of an answer, no line of the log and no row of the audit. */
    private static void assertNamesForgeNoLines(ServerProcess server, Login login) throws Exception {
        URI user = URI.create(server.httpUrl() + "/api/v1/access/users/x%0D%0AForged:%20yes%1B");
        HttpResponse<String> refusal =
                login.http().send(login.request(user).DELETE().build(), BodyHandlers.ofString());
        assertThat(refusal.statusCode()).isEqualTo(400);
        assertThat(refusal.headers().firstValue("Forged")).isEmpty();

        URI audit = URI.create(server.httpUrl() + "/api/v1/access/audit");
        String table = login.http()
                .send(login.request(audit).header("Accept", "text/plain").build(), BodyHandlers.ofString())
                .body();
        assertThat(table).contains("user or password is wrong", "user x??Forged: yes?");
        assertThat(table + server.errors()).doesNotContain("\nForged");
    }

    @Test
    void usedDirectoryKeepsItsMessagesAndIsSecuredOnlyWhileNobodyUsesIt() throws Exception {
        ServerOptions options = ServerOptions.in(directory);
        try (ServerProcess open = ServerProcess.start(options);
                TestClient client = new TestClient(open.grpcAddress())) {
            client.createTopic("orders", 1);
            client.publish("orders", "from before");
            assertThatThrownBy(() -> SecuredDirectory.secure(options))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("is in use by another mq process");
        }
        Login administrator = SecuredDirectory.secure(options);
        try (ServerProcess server = ServerProcess.start(options)) {
            assertThat(get(server, administrator, "/api/v1/topics/orders/partitions/0/messages/0")
                            .body())
                    .isEqualTo("from before");
        }
    }

    @Test
    void nodesOfOneAuthorityAreAClusterWithOneAdministrator() throws Exception {
        List<ServerOptions> options = cluster();
        Path authority = directory.resolve("authority");
        Login administrator = SecuredDirectory.secure(options.get(0), "--new-authority", authority.toString());
        SecuredDirectory.secure(options.get(1), "--authority", authority.toString());
        SecuredDirectory.secure(options.get(2), "--authority", authority.toString());
        // The administrator comes as in the Kubernetes manifests: all nodes are given one file, which stays.
        Path secret = Files.move(
                options.get(0).dataDirectory().resolve("security/first-administrator.properties"),
                directory.resolve("secret"));
        options.replaceAll(each -> each.with("mq.access.first-administrator-file", secret.toString()));
        List<ServerProcess> servers = new ArrayList<>();
        try {
            for (ServerOptions each : options) {
                servers.add(ServerProcess.launch(each));
            }
            for (ServerProcess server : servers) {
                server.awaitReady();
                await().atMost(SOON).until(() -> listTopics(server, administrator) == Status.Code.OK);
            }
            ManagedChannel channel =
                    administrator.channel(servers.get(1).grpcAddress()).build();
            MessageQueueServiceGrpc.newBlockingStub(channel)
                    .createTopic(
                            CreateTopicRequest.newBuilder().setName("orders").build());
            channel.shutdownNow();
            for (ServerProcess server : servers) {
                assertThat(get(server, administrator, "/api/v1/topics/orders").statusCode())
                        .isEqualTo(200);
            }
            assertThat(secret).exists();
            for (ServerProcess server : servers) {
                assertAdministers(server, administrator);
            }
        } finally {
            servers.forEach(ServerProcess::kill);
        }
    }

    /** A node that does not lead changes and lists users, too. */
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

    private List<ServerOptions> cluster() throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            ports.add(Ports.freeInARow(2));
        }
        String seeds =
                String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
        List<ServerOptions> options = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            options.add(ServerOptions.in(directory.resolve("n" + i))
                    .withArguments(
                            "--addr", "127.0.0.1:" + Ports.free(),
                            "--http-addr", "127.0.0.1:" + Ports.free(),
                            "--data-dir", "data",
                            "--node-id", "n" + i,
                            "--cluster-addr", "127.0.0.1:" + ports.get(i),
                            "--cluster-seeds", seeds));
        }
        return options;
    }
}
