package io.mq.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.core.cluster.Leadership;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Due;
import io.mq.core.queue.Listing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Queues over REST, through a node that does not lead. Each test has a topic and a group of its own name. */
class QueueRequestsTest {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static WebFixture leader;
    private static WebFixture follower;

    private String name;
    private String topic;
    private String group;
    private String queue;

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

    private static CompletableFuture<HttpResponse<String>> send(String line, String body) {
        String[] parts = line.split(" ");
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + follower.address().getPort() + "/api/v1" + parts[1]))
                .method(parts[0], BodyPublishers.ofString(body.replace('\'', '"')));
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        return CLIENT.sendAsync(request.build(), BodyHandlers.ofString());
    }

    /** Bodies have single quotes for double ones, both ways. */
    private static String call(int status, String line, String body) {
        HttpResponse<String> answer = send(line, body).join();
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        return answer.body().replace('"', '\'');
    }

    private static String get(String path) {
        return call(200, "GET " + path, "");
    }

    private String post(String verb, String body) {
        return call(200, "POST " + queue + "/" + verb, body);
    }

    private static List<String> all(String member, String json) {
        return Pattern.compile("'" + member + "':'?([^',}]*)")
                .matcher(json)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private void publish(int count) {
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

    /** Settles what was received, with these actions in turn. */
    private String settle(String received, String... actions) {
        List<String> tokens = all("token", received);
        return post(
                "settle",
                IntStream.range(0, tokens.size())
                        .mapToObj(i -> "{'token': '%s', 'action': '%s', 'reason': 'why'}"
                                .formatted(tokens.get(i), actions[i % actions.length]))
                        .collect(Collectors.joining(",", "{'results': [", "]}")));
    }

    @Test
    void eachVerbIsAnsweredInOrderAndCounted() {
        publish(6);
        call(200, "PUT " + group, "{'backoff': '5m'}");
        String received =
                post("receive", "{'max': 6, 'wait': '10s', 'lease': '1h', 'encoding': 'utf8', 'consumerId': 'w'}");
        assertThat(received).contains("'lease':'1h'", "'payload':'m5'", "'attempt':1");

        assertThat(all("state", settle(received, "ack", "release", "nack", "reject", "renew", "park")))
                .containsExactly("done", "ready", "delayed", "dead", "leased", "parked");
        assertThat(get(group))
                .contains(
                        "'ready':1",
                        "'leased':1",
                        "'delayed':1",
                        "'blocked':0",
                        "'parked':1",
                        "'dead':1",
                        "'oldestAge':'");
        assertThat(get(queue + "/explain?partition=0&offset=4")).contains("'state':'leased'", "'consumerId':'w'");
        String again = settle(received, "ack");
        assertThat(all("ok", again)).containsExactly("false", "false", "false", "false", "true", "false");
        assertThat(again).contains("LEASE_LOST");
        assertThat(post("free", "{'messages': [{'offset': 0}, {'offset': 5}]}")).isEqualTo("{'changed':1}");
        assertThat(post("skip", "{'messages': [{'partition': 0, 'offset': 2}]}"))
                .isEqualTo("{'changed':1}");
        assertThat(all("offset", post("receive", "{'max': 9}"))).containsExactly("1", "5");
    }

    @Test
    void deadLettersAreExportedEditedAndRedriven() {
        publish(1200);
        call(200, "PATCH " + group, "{'brakePercent': 100}");
        await().until(() -> {
            settle(post("receive", "{'max': 1000}"), "reject");
            return get(group).contains("'dead':1200");
        });

        assertThat(get(queue + "/export").lines())
                .hasSize(1200)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.contains("'reason':'why'"));
        String next = all("nextPageToken", get(queue + "/messages?search=m119&pageSize=10"))
                .get(0);
        assertThat(all("payload", get(queue + "/messages?search=m119&encoding=utf8&pageToken=" + next)))
                .containsExactly("m1199");
        assertThat(all(
                        "payload",
                        call(200, "PATCH " + queue + "/messages/0/7", "{'payload': 'new', 'encoding': 'utf8'}")))
                .containsExactly("m7", "new");
        post("redrive", "{'messages': [{'offset': 7}]}");
        assertThat(all("payload", post("receive", "{'max': 9, 'wait': '10s', 'encoding': 'utf8'}")))
                .containsExactly("new");
        assertThat(get(queue + "/redrive")).contains("'finished'");
        assertThat(post("redrive", "{'perSecond': 1}")).contains("'running'");
        assertThat(post("redrive", "{'action': 'stop'}")).contains("'stopped'");
        assertThat(post("redrive", "{'action': 'resume'}")).contains("'running'");
        assertThat(post("redrive", "{'action': 'cancel'}")).contains("'cancelled'");
    }

    @Test
    void exportWaitsWhereThatHelpsAndElseSaysThatItBrokeOff() throws IOException {
        Iterator<CompletableFuture<Listing>> pages = List.<CompletableFuture<Listing>>of(
                        CompletableFuture.completedFuture(new Listing(List.of(), "0-1")),
                        CompletableFuture.failedFuture(
                                BrokerException.of(Reason.BROKER_BUSY, "later").retryAfter(Duration.ZERO)),
                        CompletableFuture.failedFuture(BrokerException.of(Reason.TOPIC_NOT_FOUND, "gone")))
                .iterator();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new Export(token -> pages.next(), Encoding.UTF8).write(out);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .startsWith("{\"error\":")
                .contains("TOPIC_NOT_FOUND")
                .hasLineCount(1);
    }

    @Test
    void moreRequestsWaitThanThereAreThreads() {
        assertThat(post("receive", "{}")).contains("'messages':[]");
        List<CompletableFuture<HttpResponse<String>>> polls = IntStream.range(0, 60)
                .mapToObj(i -> send("POST " + queue + "/receive", "{'wait': '30s'}"))
                .toList();
        await().until(() -> leader.broker().queues().dispatchers().count() == polls.size());
        polls.forEach(poll -> call(201, "POST " + topic + "/messages", "{'payload': ''}"));
        assertThat(polls.stream()
                        .flatMap(poll -> all("offset", poll.join().body().replace('"', '\'')).stream()))
                .hasSize(60)
                .doesNotHaveDuplicates();
    }

    @Test
    void scheduledMessagesAreCountedCancelledAndDelivered() {
        String later = call(
                201, "POST " + topic + "/messages?deliverAt=" + Instant.now().plusSeconds(3600), "");
        assertThat(later).doesNotContain("offset", "messageId");
        assertThat(get(topic)).contains("'scheduled':1");
        String cancel =
                "DELETE " + topic + "/scheduled/" + all("scheduleId", later).get(0);
        call(204, cancel, "");
        call(404, cancel, "");
        call(201, "POST " + topic + "/messages", "{'payload': 'SGk=', 'delay': '10ms', 'ttl': '1h'}");
        assertThat(post("receive", "{'wait': '10s'}")).contains("'payload':'SGk='", "'mq.ttl':'3600000'");
    }

    @Test
    void noOtherMessageStandsInForAnExpiredOne() {
        assertThat(call(200, "PATCH " + topic, "{'config': {'ttl': '1h', 'keepUnsettled': true}}"))
                .contains("'ttl':'1h'", "'keepUnsettled':true");
        call(201, "POST " + topic + "/messages?ttl=1ms", "");
        publish(1);
        await().untilAsserted(() -> call(404, "GET " + topic + "/partitions/0/messages/0", ""));
        assertThat(all("offset", get(topic + "/partitions/0/messages"))).containsExactly("1");
    }

    @Test
    void badRequestsNameTheirFieldAndMakeNoGroup() {
        String[][] rows = {
            {"POST " + queue + "/receive", "{'wait': '31s'}", "wait"},
            {"POST " + queue + "/receive", "{'max': 0}", "max"},
            {"POST " + queue + "/receive", "{'lease': '1ms'}", "lease"},
            {"POST " + queue + "/settle", "{'results': [{'token': 'x', 'action': 'ak'}]}", "results[0].action"},
            {"POST " + queue + "/settle", "{'results': [{'action': 'ack'}]}", "results[0].token"},
            {"POST " + queue + "/skip", "{'messages': [{'offset': 1}, null]}", "messages[1]"},
            {"POST " + queue + "/redrive", "{'messages': []}", "messages"},
            {"GET " + queue + "/explain", "", "offset"},
            {"GET " + queue + "/export?state=done", "", "state"},
            {"PATCH " + group, "{'filter': 'a >'}", "filter"},
            {"PUT " + group, "{'maxAttempts': 0}", "maxAttempts"},
            {"POST " + topic + "/messages?delay=1s&deliverAt=2026-01-01T00:00:00Z", "", "delay"},
            {"POST " + topic + "/messages?ttl=0s", "", "ttl"}
        };
        for (String[] row : rows) {
            assertThat(all("field", call(400, row[0], row[1]))).containsExactly(row[2]);
        }
        call(404, "GET " + group, "");
        call(404, "GET " + queue + "/export", "");
    }
}
