package io.mq.system;

import static io.mq.system.ClusterServers.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.mq.embedded.EmbeddedBroker;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.ListTopicsRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.system.jms.JmsSecurityChecks;
import io.mq.testkit.process.Login;
import io.mq.testkit.process.SecuredDirectory;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import io.mq.web.AccessMatrix;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code mq secure} and a node that runs on the secured directory. */
class SecureIT {

    @TempDir
    private Path directory;

    static HttpResponse<String> get(ServerProcess server, Login login, String path) throws Exception {
        return login.http()
                .send(login.request(URI.create(server.httpUrl() + path)).build(), BodyHandlers.ofString());
    }

    static Status.Code listTopics(ServerProcess server, Login login) {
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

    /** Sends a request to a path below {@code /api/v1/}, and asserts that it succeeds. */
    static void change(ServerProcess server, Login login, String method, String path, String json) throws Exception {
        HttpRequest request = login.request(URI.create(server.httpUrl() + "/api/v1/" + path))
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        HttpResponse<String> response = login.http().send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
    }

    private static Status.Code describeOrders(ManagedChannel channel) {
        try (TestClient client = new TestClient(channel)) {
            client.calls()
                    .describeTopic(
                            DescribeTopicRequest.newBuilder().setName("orders").build());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void securedDirectoryKeepsItsMessagesAndRequiresAuthentication() throws Exception {
        SingleSignOn sso = new SingleSignOn();
        useWithoutSecurity(ServerOptions.in(directory));
        ServerOptions options = ServerOptions.in(directory)
                .with(sso.publishTo(directory.resolve("keys.json")))
                .withKafka()
                .with("mq.access.scram", "true");
        Login administrator = SecuredDirectory.secure(options);
        Login anonymous = new Login(administrator.authorities(), Optional.empty(), Optional.empty());
        Path guess = Files.writeString(directory.resolve("guess"), "guess");
        Login wrongPassword = new Login(administrator.authorities(), administrator.user(), Optional.of(guess));
        for (int runNumber = 0; runNumber < 2; runNumber++) {
            boolean isFirst = runNumber == 0;
            if (!isFirst) {
                // The new password replaces the old one in the file that the login reads.
                SecuredDirectory.secure(options, "--new-administrator", "--revoke-tokens");
            }
            try (ServerProcess server =
                    ServerProcess.start(isFirst ? options : options.with("mq.access.open-reflection", "true"))) {
                assertThat(server.httpUrl()).startsWith("https://");
                assertThat(get(server, administrator, "/api/v1/topics").statusCode())
                        .isEqualTo(200);
                assertThat(get(server, anonymous, "/api/v1/topics").statusCode())
                        .isEqualTo(401);
                assertThat(get(server, wrongPassword, "/api/v1/topics").statusCode())
                        .isEqualTo(401);
                for (String page : List.of("/metrics", "/openapi", "//metrics", "/health/../metrics")) {
                    assertThat(get(server, anonymous, page).statusCode())
                            .as(page)
                            .isEqualTo(401);
                }
                assertThat(get(server, anonymous, "/health").body())
                        .contains("UP")
                        .doesNotContain("data");
                assertThat(listTopics(server, administrator)).isEqualTo(Status.Code.OK);
                assertThat(listTopics(server, anonymous)).isEqualTo(Status.Code.UNAUTHENTICATED);
                assertThat(listTopics(server, wrongPassword)).isEqualTo(Status.Code.UNAUTHENTICATED);
                assertThat(listTopics(server, Login.NONE)).isEqualTo(Status.Code.UNAVAILABLE);
                assertNamesCannotInjectLines(server, administrator);
                assertScramSignsIn(server, options, administrator, isFirst ? "SCRAM-SHA-256" : "SCRAM-SHA-512");
                assertThat(reflect(server, administrator)).isEqualTo(Status.Code.OK);
                assertThat(reflect(server, anonymous))
                        .isEqualTo(isFirst ? Status.Code.UNAUTHENTICATED : Status.Code.OK);
                if (isFirst) {
                    assertThat(get(server, administrator, "/api/v1/topics/orders/partitions/0/messages/0")
                                    .body())
                            .isEqualTo("from before");
                    assertCertificateSignsIn(server, options, administrator);
                    assertJwtSignsIn(server, sso, administrator);
                    JmsSecurityChecks.assertEnforced(
                            server.grpcAddress(),
                            administrator.authorities().orElseThrow(),
                            directory.resolve("shop.pem"),
                            (method, path, json) -> change(server, administrator, method, path, json));
                    for (String token : List.of("'label':'old-session','session':true", "'label':'old-token'")) {
                        change(
                                server,
                                administrator,
                                "POST",
                                "access/tokens",
                                "{'expiresIn':'1h',%s}".formatted(token));
                    }
                    lockOutAdministrators(server, administrator);
                } else {
                    assertThat(get(server, administrator, "/api/v1/access/tokens")
                                    .body())
                            .contains("\"tokens\"")
                            .doesNotContain("old-session", "old-token");
                    assertEveryCallIsAuthorized(server, administrator);
                    assertUnknownNameIsAWrongPassword(server, administrator);
                }
            }
            assertThat(options.dataDirectory().resolve("security/first-administrator.properties"))
                    .doesNotExist();
        }
    }

    /** The only administrator that remains is one whose password is forgotten. */
    private static void lockOutAdministrators(ServerProcess server, Login login) throws Exception {
        String rule = "{'effect':'%s',%s,'operations':['administer'],'resource':'cluster'}";
        change(server, login, "POST", "access/users", "{'name':'absent','password':'forgotten'}");
        change(server, login, "POST", "access/rules", rule.formatted("allow", "'user':'absent'"));
        change(server, login, "POST", "access/rules", rule.formatted("deny", "'role':'admin'"));
        assertThat(get(server, login, "/api/v1/access/users").statusCode()).isEqualTo(403);
    }

    private void assertScramSignsIn(ServerProcess server, ServerOptions options, Login login, String mechanism)
            throws Exception {
        String kcat =
                "kcat -L -m 90 -b %s -X security.protocol=SASL_SSL -X ssl.ca.location=%s -X sasl.mechanism=%s -X sasl.username=admin -X sasl.password=%s"
                        .formatted(
                                options.kafkaAddress(),
                                login.authorities().orElseThrow(),
                                mechanism,
                                Files.readString(login.secret().orElseThrow()));
        assertThat(ProgramRun.in(directory, kcat).output()).contains("topic \"orders\"");
        assertThat(get(server, login, "/api/v1/access/users").body())
                .contains("\"hasScram\":true")
                .doesNotContain("4096:");
    }

    private static void useWithoutSecurity(ServerOptions options) throws IOException {
        try (EmbeddedBroker open = EmbeddedBrokers.like(options).start();
                TestClient client = new TestClient(open.grpcAddress())) {
            client.createTopic("orders", 1);
            client.publish("orders", "from before");
        }
    }

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    private static void assertEveryCallIsAuthorized(ServerProcess server, Login administrator) throws Exception {
        change(server, administrator, "POST", "access/users", "{'name':'stranger','password':'right'}");
        String stranger = basic("stranger", "right");
        String admin = basic(
                "admin", Files.readString(administrator.secret().orElseThrow()).strip());
        List<String> invalid = List.of("Bearer mq_unknown", "Bearer a.b.c");
        Login anonymous = new Login(administrator.authorities(), Optional.empty(), Optional.empty());

        AccessMatrix rest = new AccessMatrix(anonymous.http(), server.httpUrl());
        List<String> operations =
                AccessMatrix.operations(get(server, administrator, "/openapi").body());
        assertThat(operations).contains("POST /api/v1/topics");
        for (String operation : operations) {
            rest.assertPermissions(operation, invalid, stranger, admin);
        }

        change(server, administrator, "POST", "topics", "{'name':'orders'}");
        ManagedChannel channel = anonymous.channel(server.grpcAddress()).build();
        try {
            new GrpcAccessMatrix(channel).assertAnswers(invalid, stranger, admin);
        } finally {
            channel.shutdownNow();
        }
    }

    /**
     * Asserts that an unknown user name is treated like a wrong password. As a side effect, the server throttles later
     * sign-ins from this machine's address.
     */
    private void assertUnknownNameIsAWrongPassword(ServerProcess server, Login administrator) throws Exception {
        Optional<Path> guess = Optional.of(directory.resolve("guess"));
        Login known = new Login(administrator.authorities(), administrator.user(), guess);
        Login unknown = new Login(administrator.authorities(), Optional.of("ghost"), guess);

        assertThat(listTopics(server, unknown)).isEqualTo(Status.Code.UNAUTHENTICATED);
        HttpResponse<String> refusal = get(server, unknown, "/api/v1/topics");
        assertThat(refusal.statusCode()).isEqualTo(401);
        assertThat(refusal.body())
                .isEqualTo(get(server, known, "/api/v1/topics").body());
        await().atMost(SOON)
                .until(() -> get(server, unknown, "/api/v1/topics").body().contains("too many wrong passwords"));
        assertThat(server.errors()).doesNotContain("SEVERE", "identity store failed");
    }

    private static Status.Code reflect(ServerProcess server, Login login) {
        ManagedChannel channel = login.channel(server.grpcAddress()).build();
        try (RecordingCall<ServerReflectionRequest, ServerReflectionResponse> call = new RecordingCall<>()) {
            var requests = ServerReflectionGrpc.newStub(channel).serverReflectionInfo(call);
            requests.onNext(
                    ServerReflectionRequest.newBuilder().setListServices("").build());
            requests.onCompleted();
            return call.awaitEnd().getCode();
        } finally {
            channel.shutdownNow();
        }
    }

    private void assertCertificateSignsIn(ServerProcess server, ServerOptions options, Login administrator)
            throws Exception {
        ProgramRun made = ProgramRun.in(
                directory,
                "java -XX:TieredStopAtLevel=1 -jar %s secure --data-dir %s --client shop"
                        .formatted(options.jar(), options.dataDirectory()));
        assertThat(made.status()).as(made.output()).isZero();
        File both = directory.resolve("shop.pem").toFile();
        ChannelCredentials shop = TlsChannelCredentials.newBuilder()
                .trustManager(administrator.authorities().orElseThrow().toFile())
                .keyManager(both, both)
                .build();
        NettyChannelBuilder grpc = NettyChannelBuilder.forTarget(server.grpcAddress(), shop);
        String curl = "curl -sS --max-time 30 -w :%{http_code} --cacert ca.pem --cert shop.pem " + server.httpUrl()
                + "/api/v1/topics/orders";

        assertThat(describeOrders(grpc.build())).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(ProgramRun.in(directory, curl).output()).contains("shop").endsWith(":403");
        assertThat(ProgramRun.in(directory, curl + "/messages --http1.1 -d x").output())
                .contains("shop")
                .endsWith(":403");

        change(
                server,
                administrator,
                "POST",
                "access/rules",
                "{'effect':'allow','user':'shop','operations':['describe'],'resource':'topic:orders'}");
        assertThat(describeOrders(grpc.build())).isEqualTo(Status.Code.OK);
        assertThat(ProgramRun.in(directory, curl).output()).endsWith(":200");
    }

    private void assertJwtSignsIn(ServerProcess server, SingleSignOn sso, Login administrator) throws Exception {
        String[] manyGroups = Stream.concat(
                        Stream.of("viewer"), IntStream.range(0, 500).mapToObj(i -> new UUID(i, i).toString()))
                .toArray(String[]::new);
        record Case(String what, String token, Status.Code grpc, int rest) {}
        for (Case each : List.of(
                new Case("with a role", sso.token("zoe", "viewer"), Status.Code.OK, 200),
                new Case("with 500 groups", sso.token("zoe", manyGroups), Status.Code.OK, 200),
                new Case("with colons", sso.token("system:serviceaccount:shop:api", "viewer"), Status.Code.OK, 200),
                new Case("without one", sso.token("zoe"), Status.Code.PERMISSION_DENIED, 403),
                new Case("by another key", new SingleSignOn().token("zoe", "viewer"), Status.Code.UNAUTHENTICATED, 401),
                new Case("of the administrator's name", sso.token("admin"), Status.Code.UNAUTHENTICATED, 401))) {
            Path token = Files.writeString(directory.resolve("jwt"), each.token());
            Login login = new Login(administrator.authorities(), Optional.empty(), Optional.of(token));
            assertThat(describeOrders(login.channel(server.grpcAddress()).build()))
                    .as(each.what())
                    .isEqualTo(each.grpc());
            assertThat(get(server, login, "/api/v1/topics/orders").statusCode())
                    .as(each.what())
                    .isEqualTo(each.rest());
        }
    }

    /** Asserts that a line break in a name cannot inject a response header, a log line or an audit row. */
    private static void assertNamesCannotInjectLines(ServerProcess server, Login login) throws Exception {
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
}
