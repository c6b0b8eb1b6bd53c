package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Passwords;
import io.mq.core.access.User;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.PutAccessEntryCommand.Expected;
import io.mq.core.message.TopicConfig;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Every request of the REST interface beside every kind of credentials. */
class AccessTest {

    /** For these it is enough to be known; lists leave out what the caller may not see. */
    private static final Set<String> FOR_EVERY_USER = Set.of(
            "GET /api/v1/topics",
            "GET /api/v1/groups",
            "GET /api/v1/overview",
            "GET /api/v1/history",
            "GET /api/v1/events",
            "GET /api/v1/endpoints",
            "GET /api/v1/dead-letters",
            "GET /api/v1/access/me",
            "GET /api/v1/access/tokens",
            "GET /api/v1/access/why");

    private static final Set<String> FOR_PROBES = Set.of("GET /api/v1/health");

    /** What each operation that has a body is asked with. One without a line here fails. */
    private static final Map<String, String> BODIES = Map.ofEntries(
            Map.entry("POST /api/v1/topics", "{'name': 'orders'}"),
            Map.entry("PATCH /api/v1/topics/{topic}", "{}"),
            Map.entry("POST /api/v1/topics/{topic}/messages", "{'payload': ''}"),
            Map.entry("PUT /api/v1/groups/{group}/offsets", "{'topic': 'orders', 'offset': 0}"),
            Map.entry("POST /api/v1/groups/{group}/seek", "{'topic': 'orders', 'offset': 0}"),
            Map.entry("PUT /api/v1/groups/{group}", "{}"),
            Map.entry("PATCH /api/v1/groups/{group}", "{}"),
            Map.entry("POST /api/v1/topics/{topic}/groups/{group}/receive", "{}"),
            Map.entry("POST /api/v1/topics/{topic}/groups/{group}/settle", "{'results': []}"),
            Map.entry("POST /api/v1/topics/{topic}/groups/{group}/free", "{'messages': [{'offset': 0}]}"),
            Map.entry("POST /api/v1/topics/{topic}/groups/{group}/skip", "{'messages': [{'offset': 0}]}"),
            Map.entry("POST /api/v1/topics/{topic}/groups/{group}/redrive", "{}"),
            Map.entry("POST /api/v1/topics/{topic}/groups/{group}/discard", "{}"),
            Map.entry("PATCH /api/v1/topics/{topic}/groups/{group}/messages/{partition}/{offset}", "{'payload': ''}"),
            Map.entry("PUT /api/v1/cluster/shards/{shard}/leader", "{'nodeId': 'x'}"),
            Map.entry("POST /api/v1/access/users", "{'name': 'new'}"),
            Map.entry("PATCH /api/v1/access/users/{name}", "{'roles': []}"),
            Map.entry("POST /api/v1/access/rules", "{'role': 'r', 'operations': 'all', 'resource': 'topic:x'}"),
            Map.entry("PUT /api/v1/access/quotas", "{'role': 'r', 'publishBytes': 1048576}"),
            Map.entry("POST /api/v1/access/tokens", "{'label': 'job', 'owner': 'admin'}"));

    private static final Map<String, String> IN_PATHS =
            Map.of("topic", "orders", "partition", "0", "offset", "0", "group", "g", "name", "orders");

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

    private static Map<?, ?> paths() throws IOException {
        try (InputStream in = OpenApiPage.class.getResourceAsStream("openapi.yaml")) {
            return (Map<?, ?>) ((Map<?, ?>) new Yaml().load(in)).get("paths");
        }
    }

    @TestFactory
    Stream<DynamicTest> everyRequestIsAnsweredAsItsSenderMay() throws IOException {
        return paths().entrySet().stream()
                .flatMap(path -> ((Map<?, ?>) path.getValue())
                        .keySet().stream()
                                .map(method -> method.toString().toUpperCase(Locale.ROOT) + " " + path.getKey()))
                // What is deleted goes last.
                .sorted(Comparator.comparing((String operation) -> operation.startsWith("DELETE"))
                        .thenComparing(Comparator.naturalOrder()))
                .map(operation -> dynamicTest(operation, () -> assertAnswers(operation)));
    }

    private static void assertAnswers(String operation) throws Exception {
        boolean isProbe = FOR_PROBES.contains(operation);
        for (String credentials :
                new String[] {null, "Bearer mq_unknown", "Bearer mq_ended", "Bearer mq_revoked", "Digest x"}) {
            assertThat(ask(operation, credentials).statusCode())
                    .as("with credentials " + credentials)
                    .isEqualTo(isProbe && credentials == null ? 200 : 401);
        }
        int stranger = ask(operation, basic("stranger")).statusCode();
        if (isProbe || FOR_EVERY_USER.contains(operation)) {
            assertThat(stranger).as("without the right").isBetween(200, 299);
        } else {
            assertThat(stranger).as("without the right").isEqualTo(403);
        }
        assertThat(ask(operation, basic("admin")).statusCode())
                .as("with the right")
                .isNotIn(401, 403, 405, 415, 500);
    }

    private static String basic(String user) {
        byte[] both = (user + ":right").getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(both);
    }

    private static HttpResponse<String> ask(String operation, String authorization) throws Exception {
        String[] methodAndPath = operation.split(" ");
        String path = methodAndPath[1];
        for (Map.Entry<String, String> part : IN_PATHS.entrySet()) {
            path = path.replace("{" + part.getKey() + "}", part.getValue());
        }
        path = path.replaceAll("[{].*?[}]", "x");
        if (path.endsWith("/offsets") && methodAndPath[0].equals("GET")) {
            path += "?topic=orders";
        } else if (operation.equals("DELETE /api/v1/access/quotas")) {
            path += "?role=r";
        } else if (path.endsWith("/explain")) {
            path += "?offset=0";
        } else if (path.endsWith("/events")) {
            path += "?count=1";
        } else if (path.endsWith("/why")) {
            path += "?operation=publish&resource=topic:orders";
        }
        String body = BODIES.get(operation);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:%d%s".formatted(server.address().getPort(), path)))
                .method(
                        methodAndPath[0],
                        body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body.replace('\'', '"')));
        if (body != null) {
            request.header("Content-Type", "application/json");
        }
        if (authorization != null) {
            request.header("Authorization", authorization);
        }
        return CLIENT.send(request.build(), BodyHandlers.ofString());
    }

    @Test
    void browsersAreAskedForAPassword() throws Exception {
        HttpResponse<String> answer = ask("GET /api/v1/topics", null);
        assertThat(answer.headers().firstValue("WWW-Authenticate"))
                .hasValueSatisfying(value -> assertThat(value).startsWith("Basic "));
        assertThat(answer.body()).contains("UNAUTHENTICATED");
    }

    @Test
    void pagesOfOtherSitesMaySendNothing() throws Exception {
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
