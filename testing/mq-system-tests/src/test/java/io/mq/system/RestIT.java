package io.mq.system;

import static io.mq.system.RecordingCall.soon;
import static io.mq.system.SharedServer.MESSAGE_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.StartFrom;
import io.mq.client.TopicPartition;
import io.mq.testkit.process.ServerProcess;
import io.mq.web.HalfClosingClient;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import java.io.StringReader;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the REST API of the real server. */
@ExtendWith(SharedServer.class)
class RestIT {

    private static ServerProcess server;
    private static RestClient rest;

    @BeforeAll
    static void start() throws Exception {
        server = SharedServer.running();
        rest = new RestClient(server.httpUrl());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/", "/console/main.js", "/health", "/health/ready", "/metrics", "/openapi", "/api/v1/topics"})
    void foreignHostIsRefused(String path) throws Exception {
        URI url = URI.create(server.httpUrl());
        try (Socket page = new Socket(url.getHost(), url.getPort())) {
            page.getOutputStream()
                    .write("GET %s HTTP/1.1\r\nHost: site.example\r\nConnection: close\r\n\r\n"
                            .formatted(path)
                            .getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(page.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 403")
                    .contains("mq.access.allowed-hosts");
        }
    }

    @Test
    void aTopicIsCreatedOnceAndDescribed() throws Exception {
        String request = "{\"name\": \"orders\", \"partitions\": 3, \"config\": "
                + "{\"retention\": \"7d\", \"retentionBytes\": 0, \"validateCompressed\": true}}";

        HttpResponse<String> created = rest.json("POST", "/api/v1/topics", request);
        HttpResponse<String> again = rest.json("POST", "/api/v1/topics", request);
        HttpResponse<String> other = rest.json("POST", "/api/v1/topics", "{\"name\": \"orders\", \"partitions\": 4}");

        assertThat(created.statusCode()).isEqualTo(201);
        assertThat(created.headers().firstValue("Location")).hasValue(server.httpUrl() + "/api/v1/topics/orders");
        assertThat(again.statusCode()).isEqualTo(200);
        assertProblem(other, 409, "TOPIC_EXISTS", "AlterTopic");
        JsonObject described = json(rest.get("/api/v1/topics/orders"));
        assertThat(described.getJsonArray("partitions")).hasSize(3);
        assertThat(described.getJsonObject("config").getString("retention")).isEqualTo("7d");
        assertThat(described.getJsonObject("config").getInt("retentionBytes")).isZero();
        assertThat(described.getJsonObject("config").getBoolean("validateCompressed"))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"http2, HTTP/1.1", "http2-prior-knowledge, HTTP/2"})
    void curlGetsContinueAndIsNotUpgraded(String option, String protocol, @TempDir Path directory) throws Exception {
        create(option, 1);

        ProgramRun run = ProgramRun.in(
                directory,
                "curl -sSi --%s --expect100-timeout 60 -H Expect:100-continue -d Hi %s/api/v1/topics/%s/messages"
                        .formatted(option, server.httpUrl(), option));

        assertThat(run.output()).contains(protocol + " 100", protocol + " 201");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1", "HTTP/1.0"})
    void clientThatHalfClosesIsServed(String version) throws Exception {
        int port = URI.create(server.httpUrl()).getPort();

        new HalfClosingClient(SocketFactory.getDefault(), port, "", version).check();
    }

    @Test
    void aTopicIsAlteredAndDeleted() throws Exception {
        create("altered", 1);

        HttpResponse<String> grown = rest.json(
                "PATCH",
                "/api/v1/topics/altered",
                "{\"partitions\": 4, \"config\": {\"retention\": \"forever\", \"validateCompressed\": false}}");
        HttpResponse<String> shrunk = rest.json("PATCH", "/api/v1/topics/altered", "{\"partitions\": 2}");

        assertThat(json(grown).getJsonArray("partitions")).hasSize(4);
        assertThat(json(grown).getJsonObject("config").getString("retention")).isEqualTo("forever");
        assertThat(json(grown).getJsonObject("config").getBoolean("validateCompressed"))
                .isFalse();
        assertProblem(shrunk, 400, "INVALID_FIELD", "not reduced");
        assertThat(rest.delete("/api/v1/topics/altered").statusCode()).isEqualTo(204);
        assertProblem(rest.get("/api/v1/topics/altered"), 404, "TOPIC_NOT_FOUND", "does not exist");
        assertProblem(rest.delete("/api/v1/topics/altered"), 404, "TOPIC_NOT_FOUND", "does not exist");
    }

    @Test
    void javaClientReadsCommitsAndSeeksInAFilteredGroup() throws Exception {
        create("sifted", 1);
        rest.json("PUT", "/api/v1/groups/sifted", "{\"filter\": \"n >= 5000 AND n / 3 * 3 <> n\"}");
        List<Long> wanted =
                LongStream.range(5000, 6000).filter(n -> n % 3 != 0).boxed().toList();
        try (MqClient client =
                        MqClient.forAddresses(List.of(server.grpcAddress())).build();
                Producer producer = client.producer("sifted");
                Consumer consumer = client.consumer(ConsumerConfig.group("sifted", "sifted")
                        .manualCommit()
                        .credit(10_000, 20)
                        .build())) {
            for (int n = 0; n < 6000; n++) {
                var _ = producer.send(Message.of("m").withHeader("n", Integer.toString(n)));
            }
            producer.flush();

            assertThat(offsets(consumer, wanted.size())).isEqualTo(wanted);
            consumer.commitSync();
            assertThat(json(rest.get("/api/v1/groups/sifted")).getInt("lag")).isZero();
            consumer.seek(new TopicPartition("sifted", 0), StartFrom.offset(7)).join();
            assertThat(offsets(consumer, wanted.size())).isEqualTo(wanted);
        }
        rest.delete("/api/v1/topics/sifted");
        soon().until(() -> rest.delete("/api/v1/groups/sifted").statusCode() != 409);
    }

    private static List<Long> offsets(Consumer consumer, int count) {
        List<Long> offsets = new ArrayList<>();
        while (offsets.size() < count) {
            List<ConsumedMessage> some = consumer.poll(Duration.ofSeconds(30));
            assertThat(some).isNotEmpty();
            some.forEach(message -> offsets.add(message.offset()));
        }
        return offsets;
    }

    @Test
    void topicsAreListedInPages() throws Exception {
        for (String name : new String[] {"page-a", "page-b", "page-c"}) {
            create(name, 1);
        }

        JsonObject first = json(rest.get("/api/v1/topics?prefix=page-&pageSize=2"));
        JsonObject second =
                json(rest.get("/api/v1/topics?prefix=page-&pageSize=2&pageToken=" + first.getString("nextPageToken")));

        assertThat(first.getJsonArray("topics")).hasSize(2);
        assertThat(second.getJsonArray("topics")).hasSize(1);
        assertThat(second.getJsonArray("topics").getJsonObject(0).getString("name"))
                .isEqualTo("page-c");
        assertThat(second).doesNotContainKey("nextPageToken");
    }

    @Test
    void textIsPublishedAndReadAsText() throws Exception {
        create("text", 1);

        HttpResponse<String> published = rest.json(
                "POST",
                "/api/v1/topics/text/messages",
                "{\"encoding\": \"utf8\", \"key\": \"schlüssel\", \"payload\": \"grüße 🌍\", \"headers\": {\"a\":"
                        + " \"ä\"}}");

        assertThat(published.statusCode()).isEqualTo(201);
        assertThat(json(published).getString("durability")).isEqualTo("FSYNCED");
        JsonObject message = json(rest.get("/api/v1/topics/text/partitions/0/messages?encoding=utf8"))
                .getJsonArray("messages")
                .getJsonObject(0);
        assertThat(message.getString("payload")).isEqualTo("grüße 🌍");
        assertThat(message.getString("key")).isEqualTo("schlüssel");
        assertThat(message.getJsonObject("headers").getString("a")).isEqualTo("ä");
        assertThat(message.getString("messageId")).isEqualTo(json(published).getString("messageId"));
        assertThat(message.getString("timestamp")).isEqualTo(json(published).getString("timestamp"));
    }

    @Test
    void binaryPayloadIsPublishedAndReadUnchanged() throws Exception {
        create("bytes", 1);
        byte[] payload = new byte[MESSAGE_BYTES_MAX - 100];
        new Random(1).nextBytes(payload);
        String header = URLEncoder.encode("größe", StandardCharsets.UTF_8);

        HttpResponse<String> published =
                rest.post("/api/v1/topics/bytes/messages?key=k&header." + header + "=x", "application/pdf", payload);

        assertThat(published.statusCode()).isEqualTo(201);
        HttpResponse<byte[]> raw = rest.getBytes("/api/v1/topics/bytes/partitions/0/messages/0");
        assertThat(raw.body()).isEqualTo(payload);
        assertThat(raw.headers().firstValue("Mq-Offset")).hasValue("0");
        assertThat(raw.headers().firstValue("Mq-Key"))
                .hasValue(Base64.getEncoder().encodeToString("k".getBytes(StandardCharsets.UTF_8)));
        assertThat(raw.headers().firstValue("Mq-Headers")).hasValue(header + "=x");
    }

    @Test
    void anEmptyBodyIsAnEmptyMessage() throws Exception {
        create("empty", 1);

        assertThat(rest.post("/api/v1/topics/empty/messages", "application/octet-stream", new byte[0])
                        .statusCode())
                .isEqualTo(201);
        assertThat(rest.getBytes("/api/v1/topics/empty/partitions/0/messages/0").body())
                .isEmpty();
    }

    /**
     * Opens more slow uploads than the server has threads, and then sends a GET. If each upload blocked a thread, the
     * server could answer the GET only after closing those connections, and the uploads would fail.
     */
    @Test
    void slowUploadsDoNotExhaustServerThreads() throws Exception {
        create("slow", 1);
        URI url = URI.create(server.httpUrl());
        String head = "POST /api/v1/topics/slow/messages HTTP/1.1\r\nHost: mq\r\nContent-Length: 2\r\n\r\n";
        List<Socket> senders = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                senders.add(new Socket(url.getHost(), url.getPort()));
                senders.get(i).getOutputStream().write((head + "a").getBytes(StandardCharsets.US_ASCII));
            }

            assertThat(json(rest.get("/api/v1/topics/slow")).getInt("messages")).isZero();

            for (Socket sender : senders) {
                sender.getOutputStream().write('b');
            }
            for (Socket sender : senders) {
                assertThat(sender.getInputStream().readNBytes(12))
                        .asString(StandardCharsets.US_ASCII)
                        .isEqualTo("HTTP/1.1 201");
            }
        } finally {
            for (Socket sender : senders) {
                sender.close();
            }
        }
    }

    @Test
    void oneConnectionServesMoreRequestsThanPayarasDefaultAllows() throws Exception {
        create("keep-alive", 1);
        URI url = URI.create(server.httpUrl());
        String head = "POST /api/v1/topics/keep-alive/messages HTTP/1.1\r\nHost: mq\r\nContent-Length: 1\r\n";
        String requests = (head + "\r\nx").repeat(299) + head + "Connection: close\r\n\r\nx";

        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));

            assertThat(socket.getInputStream().readAllBytes())
                    .asString(StandardCharsets.US_ASCII)
                    .contains("\"offset\":299,");
        }
    }

    @Test
    void rejectsOversizedMessageAndRequestBody() throws Exception {
        create("large", 1);

        HttpResponse<String> message =
                rest.post("/api/v1/topics/large/messages", "text/plain", new byte[MESSAGE_BYTES_MAX + 1]);
        HttpResponse<String> body = rest.post("/api/v1/topics/large/messages", "text/plain", new byte[3 << 20]);
        HttpResponse<String> json =
                rest.json("POST", "/api/v1/topics/large/messages", "{\"payload\": \"" + "A".repeat(3 << 20) + "\"}");

        assertProblem(message, 413, "MESSAGE_TOO_LARGE", "mq.limits.message-bytes-max");
        assertProblem(body, 413, "MESSAGE_TOO_LARGE", "the body has more than");
        assertProblem(json, 413, "MESSAGE_TOO_LARGE", "the body has more than");
        assertThat(json(rest.get("/api/v1/topics/large")).getInt("messages")).isZero();
    }

    @Test
    void badRequestsNameTheirFieldAndChangeNothing() throws Exception {
        create("bad", 1);
        String messages = "/api/v1/topics/bad/messages";

        assertProblem(rest.json("POST", "/api/v1/topics", "{\"name\": \"no spaces\"}"), 400, "INVALID_NAME", "A-Z");
        assertProblem(rest.json("POST", "/api/v1/topics", "{}"), 400, "INVALID_FIELD", "name is missing");
        assertProblem(rest.json("POST", "/api/v1/topics", "{\"name\":"), 400, "INVALID_FIELD", "JSON");
        assertProblem(rest.json("POST", "/api/v1/topics", "[]"), 400, "INVALID_FIELD", "JSON");
        assertProblem(rest.json("POST", "/api/v1/topics", ""), 400, "INVALID_FIELD", "");
        assertProblem(
                rest.json("POST", "/api/v1/topics", "{\"name\": \"x\", \"config\": {\"retention\": \"soon\"}}"),
                400,
                "INVALID_FIELD",
                "config.retention");
        assertProblem(
                rest.json("POST", "/api/v1/topics", "{\"name\": \"x\", \"config\": {\"validateCompressed\": []}}"),
                400,
                "INVALID_FIELD",
                "JSON");
        assertProblem(rest.json("POST", messages, "{\"payload\": \"no base64!\"}"), 400, "INVALID_FIELD", "payload");
        assertProblem(rest.json("POST", messages, "{\"encoding\": \"latin1\"}"), 400, "INVALID_FIELD", "encoding");
        assertProblem(rest.json("POST", messages, "{\"durability\": \"MAYBE\"}"), 400, "INVALID_FIELD", "durability");
        assertProblem(
                rest.json("POST", messages, "{\"durability\": \"REPLICATED\", \"payload\": \"\"}"),
                409,
                "DURABILITY_NOT_AVAILABLE",
                "FSYNCED");
        assertProblem(
                rest.json("POST", messages, "{\"partition\": 7, \"payload\": \"\"}"),
                404,
                "PARTITION_NOT_FOUND",
                "partitions 0");
        assertThat(json(rest.get("/api/v1/topics/bad")).getInt("messages")).isZero();
    }

    @Test
    void unknownPathMethodOrMediaTypeReturnsProblemJson() throws Exception {
        assertProblem(rest.get("/api/v1/nothing"), 404, "NOT_FOUND", "/openapi");
        assertProblem(rest.delete("/api/v1/node"), 405, "METHOD_NOT_ALLOWED", "/openapi");
        assertProblem(
                rest.post("/api/v1/topics", "text/plain", new byte[0]), 415, "UNSUPPORTED_MEDIA_TYPE", "/openapi");
    }

    @Test
    void outOfRangeErrorIncludesStartAndEndOffsets() throws Exception {
        create("ends", 1);
        rest.json("POST", "/api/v1/topics/ends/messages", "{\"payload\": \"\"}");

        HttpResponse<String> response = rest.get("/api/v1/topics/ends/partitions/0/messages?offset=5");

        assertProblem(response, 416, "OFFSET_OUT_OF_RANGE", "0 to 1");
        assertThat(json(response).getJsonObject("metadata").getString("start")).isEqualTo("0");
        assertThat(json(response).getJsonObject("metadata").getString("end")).isEqualTo("1");
        assertProblem(
                rest.get("/api/v1/topics/ends/partitions/0/messages/1"), 416, "OFFSET_OUT_OF_RANGE", "offsets 0 to 0");
    }

    @Test
    void aFetchWaitsForTheFirstMessage() throws Exception {
        create("wait", 1);
        Thread publisher = new Thread(() -> publishQuietly("wait"));
        publisher.start();

        HttpResponse<String> fetched = rest.get("/api/v1/topics/wait/partitions/0/messages?offset=0&wait=20s");

        publisher.join();
        assertThat(json(fetched).getJsonArray("messages")).hasSize(1);
    }

    private static void publishQuietly(String topic) {
        try {
            rest.json("POST", "/api/v1/topics/" + topic + "/messages", "{\"payload\": \"\"}");
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void groupCommitsOffsetsAndIsDescribedAndDeleted() throws Exception {
        create("grouped", 2);
        for (int i = 0; i < 3; i++) {
            rest.json("POST", "/api/v1/topics/grouped/messages", "{\"partition\": 1, \"payload\": \"\"}");
        }

        HttpResponse<String> committed = rest.json(
                "PUT",
                "/api/v1/groups/billing/offsets",
                "{\"topic\": \"grouped\", \"partition\": 1, \"offset\": 2, \"metadata\": \"step 1\"}");
        HttpResponse<String> tooFar = rest.json(
                "PUT", "/api/v1/groups/billing/offsets", "{\"topic\": \"grouped\", \"partition\": 1, \"offset\": 4}");
        HttpResponse<String> missing =
                rest.json("PUT", "/api/v1/groups/billing/offsets", "{\"topic\": \"grouped\", \"partition\": 1}");

        assertThat(json(committed).getInt("committedOffset")).isEqualTo(2);
        assertProblem(tooFar, 416, "OFFSET_OUT_OF_RANGE", "offsets 0 to 3");
        assertProblem(missing, 400, "INVALID_FIELD", "offset is missing");
        assertThat(json(rest.get("/api/v1/groups")).getJsonArray("groups").toString())
                .contains("billing");
        JsonObject group = json(rest.get("/api/v1/groups/billing"));
        assertThat(group.getInt("lag")).isEqualTo(1);
        JsonObject partition = json(rest.get("/api/v1/groups/billing/offsets?topic=grouped"))
                .getJsonArray("partitions")
                .getJsonObject(1);
        assertThat(partition.getInt("committedOffset")).isEqualTo(2);
        assertThat(partition.getString("metadata")).isEqualTo("step 1");
        assertThat(rest.delete("/api/v1/groups/billing").statusCode()).isEqualTo(204);
        assertProblem(rest.get("/api/v1/groups/billing"), 404, "GROUP_NOT_FOUND", "no committed offsets");
    }

    @Test
    void seekMovesCommittedOffset() throws Exception {
        create("sought", 1);
        for (int i = 0; i < 3; i++) {
            rest.json("POST", "/api/v1/topics/sought/messages", "{\"payload\": \"\"}");
        }
        rest.json("PUT", "/api/v1/groups/replay/offsets", "{\"topic\": \"sought\", \"offset\": 3}");
        String url = "/api/v1/groups/replay/seek";

        HttpResponse<String> tried =
                rest.json("POST", url, "{\"topic\": \"sought\", \"to\": \"earliest\", \"dryRun\": true}");
        HttpResponse<String> moved = rest.json("POST", url, "{\"topic\": \"sought\", \"offset\": 1}");
        HttpResponse<String> byTime =
                rest.json("POST", url, "{\"topic\": \"sought\", \"time\": \"2000-01-01T00:00:00Z\"}");

        assertThat(tried.body()).contains("\"offset\":0,\"offsetBefore\":3,\"partition\":0,\"topic\":\"sought\"}]");
        assertThat(moved.body()).contains("\"offset\":1,\"offsetBefore\":3,\"partition\":0,\"topic\":\"sought\"}]");
        assertThat(byTime.body()).contains("\"offset\":0,\"offsetBefore\":1,\"partition\":0,\"topic\":\"sought\"}]");
        assertProblem(
                rest.json("POST", url, "{\"topic\": \"sought\"}"),
                400,
                "INVALID_FIELD",
                "to or offset or time is required");
        assertProblem(
                rest.json("POST", url, "{\"topic\": \"sought\", \"to\": \"somewhere\"}"),
                400,
                "INVALID_FIELD",
                "found 'somewhere'");
        assertProblem(
                rest.json("POST", url, "{\"topic\": \"sought\", \"time\": \"yesterday\"}"),
                400,
                "INVALID_FIELD",
                "2026-01-31T12:00:00Z");
    }

    @Test
    void deadLetterIsPublishedToDlqTopic() throws Exception {
        create("work", 1);

        HttpResponse<String> published =
                rest.json("POST", "/api/v1/topics/work/messages", "{\"deadLetter\": true, \"payload\": \"\"}");

        assertThat(json(published).getString("topic")).isEqualTo("work.dlq");
        assertThat(json(rest.get("/api/v1/topics/work.dlq")).getInt("messages")).isEqualTo(1);
    }

    @Test
    void servesPrometheusAndPerTopicMetrics() throws Exception {
        create("measured", 1);
        rest.json("POST", "/api/v1/topics/measured/messages", "{\"payload\": \"\"}");

        HttpResponse<String> all = rest.get("/metrics");
        HttpResponse<String> one = rest.get("/metrics/topic/measured");

        assertThat(all.headers().firstValue("Content-Type").orElse("")).startsWith("text/plain; version=0.0.4");
        assertThat(all.body())
                .contains(
                        "mq_topic_published_messages_total{topic=\"measured\"} 1.0",
                        "mq_topic_messages{topic=\"measured\"} 1.0",
                        "mq_publish_seconds_count",
                        "mq_checkpoint_age_seconds",
                        "jvm_memory_used_bytes");
        assertThat(json(one).getInt("publishedMessages")).isEqualTo(1);
        assertProblem(rest.get("/metrics/topic/unknown"), 404, "TOPIC_NOT_FOUND", "unknown");
    }

    @Test
    void nodeReportsIdVersionAndHealth() throws Exception {
        JsonObject node = json(rest.get("/api/v1/node"));

        assertThat(node.getString("nodeId")).startsWith("node-");
        assertThat(node.getString("version")).isNotBlank();
        assertThat(node.getJsonObject("health").getBoolean("ready")).isTrue();
        assertThat(rest.get("/api/v1/health").statusCode()).isEqualTo(200);
        assertThat(rest.get("/").body()).contains("<title>mq</title>");
    }

    @Test
    void everyResourceIsInOpenApi() throws Exception {
        String openApi = rest.get("/openapi").body();

        assertThat(openApi)
                .contains(
                        "/api/v1/topics:",
                        "/api/v1/topics/{topic}:",
                        "/api/v1/topics/{topic}/messages:",
                        "/api/v1/topics/{topic}/partitions/{partition}/messages:",
                        "/api/v1/groups/{group}/offsets:",
                        "/api/v1/groups/{group}/seek:",
                        "/api/v1/node:",
                        "/metrics:",
                        "/metrics/topic/{name}:",
                        "validateCompressed:");
    }

    private static void create(String name, int partitions) throws Exception {
        HttpResponse<String> created = rest.json(
                "POST", "/api/v1/topics", "{\"name\": \"%s\", \"partitions\": %d}".formatted(name, partitions));
        assertThat(created.statusCode()).isEqualTo(201);
    }

    private static void assertProblem(HttpResponse<String> response, int status, String reason, String detail) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("Content-Type").orElse("")).startsWith("application/problem+json");
        JsonObject problem = json(response);
        assertThat(problem.getInt("status")).isEqualTo(status);
        assertThat(problem.getString("reason")).isEqualTo(reason);
        assertThat(problem.getString("type")).isEqualTo("urn:mq:problem:" + reason);
        assertThat(problem.getString("detail")).contains(detail);
    }

    private static JsonObject json(HttpResponse<String> response) {
        try (JsonReader reader = Json.createReader(new StringReader(response.body()))) {
            return reader.readObject();
        }
    }
}
