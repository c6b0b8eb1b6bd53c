package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Passwords;
import io.mq.core.access.User;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.message.TopicConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Tests every REST operation with every kind of credentials. */
class AccessTest {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static WebFixture server;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = new WebFixture(directory, Leadership.ALONE, "required");
        server.broker().topics().create("orders", 1, TopicConfig.DEFAULTS).join();
        put("admin", "admin");
        put("stranger");
        AccessEntry revoked = AccessToken.of("mq_revoked", "admin", "gone", Instant.EPOCH, Optional.empty(), List.of())
                .toEntry();
        server.broker().accessEntries().put(revoked, Expected.NOTHING).join();
        server.broker().accessEntries().delete(revoked.key()).join();
        AccessToken ended =
                AccessToken.of("mq_ended", "admin", "old", Instant.EPOCH, Optional.of(Instant.EPOCH), List.of());
        server.broker().accessEntries().put(ended.toEntry(), Expected.NOTHING).join();
    }

    private static void put(String name, String... roles) {
        String hash = Passwords.hash("right".toCharArray());
        User user = new User(name, Optional.of(hash), Set.of(roles), "");
        server.broker().accessEntries().put(user.toEntry(), Expected.ANYTHING).join();
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    @TestFactory
    Stream<DynamicTest> everyOperationEnforcesPermissions() throws IOException {
        String openApi;
        try (InputStream in = OpenApiPage.class.getResourceAsStream("/io/mq/web/openapi.yaml")) {
            openApi = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        return AccessMatrix.operations(openApi).stream()
                .map(operation -> dynamicTest(
                        operation,
                        () -> matrix().assertPermissions(
                                        operation,
                                        List.of(
                                                "Bearer mq_unknown",
                                                "Bearer mq_ended",
                                                "Bearer mq_revoked",
                                                "Digest x"),
                                        basic("stranger"),
                                        basic("admin"))));
    }

    private static AccessMatrix matrix() {
        return new AccessMatrix(CLIENT, "http://127.0.0.1:" + server.address().getPort());
    }

    private static String basic(String user) {
        byte[] both = (user + ":right").getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(both);
    }

    @Test
    void browsersAreAskedForAPassword() throws Exception {
        HttpResponse<String> answer = matrix().ask("GET /api/v1/topics", null);
        assertThat(answer.headers().firstValue("WWW-Authenticate"))
                .hasValueSatisfying(value -> assertThat(value).startsWith("Basic "));
        assertThat(answer.body()).contains("UNAUTHENTICATED");
    }

    @Test
    void crossSiteRequestsAreRejected() throws Exception {
        for (String origin : List.of("http://elsewhere.example", "null", "http://127.0.0.1:1")) {
            assertThat(sentBy(origin)).as(origin).isEqualTo(403);
        }
        assertThat(sentBy("http://127.0.0.1:" + server.address().getPort())).isEqualTo(200);
    }

    private static int sentBy(String origin) throws Exception {
        URI uri = URI.create(
                "http://127.0.0.1:%d/api/v1/topics".formatted(server.address().getPort()));
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Origin", origin)
                .header("Authorization", basic("admin"))
                .build();
        return CLIENT.send(request, BodyHandlers.discarding()).statusCode();
    }
}
