package io.mq.bench.features;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.mq.bench.process.Polling;
import io.mq.testkit.process.Login;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Uses REST over one HTTP/1.1 connection. */
record RestDriver(String url, Login login, HttpClient http) implements Driver {

    private static final Gson GSON = new Gson();

    /** The messages of a bulk publish or a fetch. */
    private static final int BATCH = 1000;

    /** Above this size, a message is published as a raw body, because a bulk request has room for only a few. */
    private static final int BULK_MESSAGE_BYTES_MAX = 2048;

    @Override
    public void publish(String topic, Messages messages) throws IOException {
        if (messages.bytes() > BULK_MESSAGE_BYTES_MAX) {
            publishEach(topic, messages);
            return;
        }
        for (int first = 0; first < messages.count(); first += BATCH) {
            String lines = IntStream.range(first, Math.min(messages.count(), first + BATCH))
                    .mapToObj(number -> line(messages, number))
                    .collect(Collectors.joining("\n"));
            send("POST", "/api/v1/topics/" + topic + "/messages/batch?encoding=utf8", "application/x-ndjson", lines);
        }
    }

    private static String line(Messages messages, int number) {
        Map<String, Object> line = new HashMap<>(Map.of("payload", messages.text(number)));
        messages.key(number).ifPresent(key -> line.put("key", key));
        messages.delay(number)
                .ifPresent(delay -> line.put("dueAt", Instant.now().plus(delay).toString()));
        return GSON.toJson(line);
    }

    @Override
    public void publishEach(String topic, Messages messages) throws IOException {
        for (int number = 0; number < messages.count(); number++) {
            send("POST", "/api/v1/topics/" + topic + "/messages", "application/octet-stream", messages.text(number));
        }
    }

    @Override
    public void read(String topic, int partitions, String group, Tally tally) throws IOException {
        for (int partition = 0; partition < partitions; partition++) {
            long offset = 0;
            JsonObject page;
            do {
                page = get("topics/%s/partitions/%d/messages?encoding=utf8&max=%d&offset=%d"
                        .formatted(topic, partition, BATCH, offset));
                for (JsonObject message : objects(page, "messages")) {
                    tally.add(message.get("payload").getAsString());
                    offset = message.get("offset").getAsLong() + 1;
                }
            } while (offset < page.get("endOffset").getAsLong() && tally.missing() > 0);
            call(
                    "PUT",
                    "groups/" + group + "/offsets",
                    Map.of("topic", topic, "partition", partition, "offset", offset));
        }
    }

    /** Returns the offset of the oldest message in the first partition. */
    long firstOffset(String topic) throws IOException {
        return objects(get("topics/" + topic + "/partitions/0/messages?max=1"), "messages")
                .get(0)
                .get("offset")
                .getAsLong();
    }

    /** Searches a whole topic. */
    void search(String topic, String text, Tally tally) throws IOException {
        for (String cursor = ""; cursor != null; ) {
            JsonObject page = get("topics/%s/messages?encoding=utf8&text=%s%s".formatted(topic, text, cursor));
            objects(page, "messages")
                    .forEach(message -> tally.add(message.get("payload").getAsString()));
            cursor = page.has("cursor") ? "&cursor=" + encoded(page.get("cursor")) : null;
        }
    }

    @Override
    public void work(String queue, Work work, Tally tally) throws IOException {
        String path = "topics/%s/groups/%s/".formatted(queue, queue);
        while (tally.missing() > 0) {
            Map<String, Object> receive = Map.of(
                    "max",
                    Math.min(Work.PREFETCH, tally.missing()),
                    "wait",
                    "1s",
                    "encoding",
                    "utf8",
                    "priorityOrder",
                    work == Work.ACK_BY_PRIORITY);
            List<Map<String, Object>> results = new ArrayList<>();
            for (JsonObject message : objects(call("POST", path + "receive", receive), "messages")) {
                String token = message.get("token").getAsString();
                results.add(
                        work.acks(tally.add(message.get("payload").getAsString()))
                                ? Map.of("token", token, "action", "ack")
                                : Map.of("token", token, "action", "nack", "delay", "1h"));
            }
            if (!results.isEmpty()) {
                call("POST", path + "settle", Map.of("results", results));
            }
        }
    }

    @Override
    public void createTopic(String topic) throws IOException {
        call("POST", "topics", Map.of("name", topic));
    }

    @Override
    public void deleteTopic(String topic) throws IOException {
        send("DELETE", "/api/v1/topics/" + topic, "application/json", "");
    }

    @Override
    public int describeTopic(String topic) throws IOException {
        return objects(get("topics/" + topic), "partitions").size();
    }

    @Override
    public int listTopics() throws IOException {
        int count = 0;
        for (String query = ""; query != null; ) {
            JsonObject page = get("topics" + query);
            count += objects(page, "topics").size();
            query = page.has("nextPageToken") ? "?pageToken=" + encoded(page.get("nextPageToken")) : null;
        }
        return count;
    }

    @Override
    public void createGroup(String group, String topic) throws IOException {
        call("PUT", "groups/" + group, Map.of("ackMode", "QUEUE", "topics", List.of(topic)));
    }

    @Override
    public long describeGroup(String group) throws IOException {
        return objects(get("groups/" + group), "partitions")
                .get(0)
                .get("committedOffset")
                .getAsLong();
    }

    @Override
    public void commit(String topic, String group, long offset) throws IOException {
        call("PUT", "groups/" + group + "/offsets", Map.of("topic", topic, "partition", 0, "offset", offset));
    }

    /** Returns the body of any path of the node, such as {@code /metrics}. */
    String page(String path) throws IOException {
        return send("GET", path, "application/json", "");
    }

    private JsonObject get(String path) throws IOException {
        return GSON.fromJson(page("/api/v1/" + path), JsonObject.class);
    }

    private JsonObject call(String method, String path, Map<String, ?> body) throws IOException {
        return GSON.fromJson(send(method, "/api/v1/" + path, "application/json", GSON.toJson(body)), JsonObject.class);
    }

    private String send(String method, String path, String type, String body) throws IOException {
        HttpRequest request = login.request(URI.create(url + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Polling.TIMEOUT)
                .header("Content-Type", type)
                .method(method, BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response;
        try {
            response = http.send(request, BodyHandlers.ofString());
        } catch (InterruptedException e) {
            throw Polling.interrupted("waiting for " + path);
        }
        if (response.statusCode() >= 300) {
            throw new IOException(
                    "%s %s returned %d: %s".formatted(method, path, response.statusCode(), response.body()));
        }
        return response.body();
    }

    private static List<JsonObject> objects(JsonObject parent, String array) {
        return parent.getAsJsonArray(array).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static String encoded(JsonElement token) {
        return URLEncoder.encode(token.getAsString(), StandardCharsets.UTF_8);
    }
}
