package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.cluster.Leadership;
import io.mq.core.message.Due;
import io.mq.web.WebFixture;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Sends REST requests through a follower. Each test has a topic and a group named after the test method. */
abstract class RequestsThroughFollower {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static WebFixture leader;
    static WebFixture follower;

    String name;
    String topic;
    String group;
    String queue;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        leader = new WebFixture(directory.resolve("leader"), Leadership.ALONE);
        follower = leader.follower(directory.resolve("follower"));
    }

    @AfterAll
    static void stop() throws IOException {
        follower.close();
        leader.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        topic = "/topics/" + name;
        group = "/groups/" + name;
        queue = topic + group;
        call(201, "POST /topics", "{'name': '%s'}".formatted(name));
    }

    static CompletableFuture<HttpResponse<String>> send(String line, String body) {
        String[] parts = line.split(" ");
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + follower.address().getPort() + "/api/v1" + parts[1]))
                .method(parts[0], BodyPublishers.ofString(body.replace('\'', '"')));
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        return CLIENT.sendAsync(request.build(), BodyHandlers.ofString()).orTimeout(2, TimeUnit.MINUTES);
    }

    /** Single quotes stand for double quotes in both the request body and the returned body. */
    static String call(int status, String line, String body) {
        HttpResponse<String> answer = send(line, body).join();
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        return answer.body().replace('"', '\'');
    }

    static String get(String path) {
        return call(200, "GET " + path, "");
    }

    String post(String verb, String body) {
        return call(200, "POST " + queue + "/" + verb, body);
    }

    static List<String> all(String member, String json) {
        return Pattern.compile("'" + member + "':'?([^',}]*)")
                .matcher(json)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    void publish(int count) {
        leader.broker()
                .batchPublisher()
                .publish(
                        name,
                        OptionalInt.of(0),
                        RecordBatch.of(IntStream.range(0, count)
                                .mapToObj(i ->
                                        new Record(Optional.empty(), StandardCharsets.UTF_8.encode("m" + i), List.of()))
                                .toList()),
                        Optional.empty(),
                        Due.NOW)
                .join();
    }

    /** Settles the received messages, cycling through the given actions. */
    String settle(String received, String... actions) {
        List<String> tokens = all("token", received);
        return post(
                "settle",
                IntStream.range(0, tokens.size())
                        .mapToObj(i -> "{'token': '%s', 'action': '%s', 'reason': 'why'}"
                                .formatted(tokens.get(i), actions[i % actions.length]))
                        .collect(Collectors.joining(",", "{'results': [", "]}")));
    }
}
