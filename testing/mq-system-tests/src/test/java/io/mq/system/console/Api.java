package io.mq.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.mq.testkit.process.Login;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A REST client that prepares test data and verifies the console's changes. */
final class Api {

    private static final Gson JSON = new Gson();

    private final String url;
    private final Login login;
    private final HttpClient http;

    Api(String url, Login login) {
        this.url = url;
        this.login = login;
        this.http = login.http();
    }

    /** Sends a request; {@code headers} are alternating names and values. */
    HttpResponse<String> send(String method, String path, String body, String... headers) {
        HttpRequest.Builder request = login.request(URI.create(url + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Duration.ofSeconds(60))
                .method(method, BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return http.sendAsync(request.build(), BodyHandlers.ofString()).join();
    }

    private static JsonObject succeeded(HttpResponse<String> response) {
        assertThat(response.statusCode()).as("%s", response.body()).isBetween(200, 299);
        if (response.statusCode() != 204) {
            assertThat(response.body())
                    .as(
                            "body of %s, with status %d and headers %s",
                            response.request(),
                            response.statusCode(),
                            response.headers().map())
                    .isNotEmpty();
        }
        return JSON.fromJson(response.body(), JsonObject.class);
    }

    JsonObject get(String target) {
        return succeeded(send("GET", "/api/v1/" + target, ""));
    }

    JsonObject call(String method, String target, Map<String, ?> body) {
        return succeeded(send(method, "/api/v1/" + target, JSON.toJson(body), "Content-Type", "application/json"));
    }

    void createTopic(String name) {
        call("POST", "topics", Map.of("name", name));
    }

    void publish(String topic, String... payloads) {
        for (String payload : payloads) {
            call("POST", "topics/" + topic + "/messages", Map.of("payload", payload, "encoding", "utf8"));
        }
    }

    void commit(String topic, String group, long offset) {
        call("PUT", "groups/" + group + "/offsets", Map.of("topic", topic, "offset", offset));
    }

    /** Leases the next message for longer than any test takes. */
    JsonObject receive(String topic, String group) {
        Map<String, String> request = Map.of("wait", "30s", "lease", "1h", "encoding", "utf8");
        return first(call("POST", "topics/%s/groups/%s/receive".formatted(topic, group), request), "messages");
    }

    /** Leases the next message, and settles it without a reason. */
    void settle(String topic, String group, String action) {
        Map<String, ?> result = Map.of("token", receive(topic, group).get("token"), "action", action);
        call("POST", "topics/%s/groups/%s/settle".formatted(topic, group), Map.of("results", List.of(result)));
    }

    /** Dead-letters the next message. */
    void reject(String topic, String group, String reason) {
        String queue = "topics/%s/groups/%s/".formatted(topic, group);
        JsonObject message = receive(topic, group);
        Map<String, ?> result = Map.of("token", message.get("token"), "action", "reject", "reason", reason);
        call("POST", queue + "settle", Map.of("results", List.of(result)));
        Browser.eventually(() -> assertThat(
                        get(queue + "explain?offset=" + message.get("offset")).keySet())
                .contains("deadLetter"));
    }

    static JsonObject first(JsonObject response, String list) {
        return response.getAsJsonArray(list).get(0).getAsJsonObject();
    }
}
