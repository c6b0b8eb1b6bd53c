package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.queue.admin.Listing;
import io.mq.web.representation.Encoding;
import io.mq.web.response.BodySources;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests queues over REST. */
class QueueRequestsTest extends RequestsThroughFollower {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void messageIsExplainedAndCancelledByItsId() {
        publish(2);
        call(200, "PUT " + group, "{'backoff': '5m'}");
        String leased =
                all("messageId", post("receive", "{'max': 1, 'wait': '10s'}")).get(0);
        String waiting = leased.replaceAll("0$", "1");

        assertThat(post("skip", "{'id': '" + leased + "'}")).contains("'changed':0", "'cancelled':false");
        assertThat(post("skip", "{'id': '" + waiting + "'}")).contains("'changed':1", "'cancelled':true");
        assertThat(post("skip", "{'id': '" + waiting + "'}")).contains("'changed':0", "'cancelled':true");
        assertThat(get(queue + "/explain?id=" + waiting)).contains("'state':'skipped'");
    }

    @Test
    void settlementResultsAreReturnedInOrderAndCounted() {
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
        call(200, "PUT " + group, "{'brakePercent': 100}");
        await().atMost(TIMEOUT).until(() -> {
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
    void discardSkipsListedMessagesInOtherStates() {
        publish(4);
        settle(post("receive", "{'max': 4, 'wait': '10s'}"), "reject", "reject", "reject", "park");
        post("redrive", "{'messages': [{'offset': 0}]}");
        await().atMost(TIMEOUT).until(() -> get(queue + "/explain?offset=0").contains("'state':'ready'"));
        String named = "'messages': [{'offset': 0}, {'offset': 1}, {'offset': 1}, {'offset': 3}]";

        assertThat(call(400, "POST " + queue + "/discard", "{%s, 'expected': 2}".formatted(named)))
                .contains("1 match");
        assertThat(post("discard", "{%s, 'reason': 'other'}".formatted(named))).isEqualTo("{'changed':0}");
        assertThat(post("discard", "{%s}".formatted(named))).isEqualTo("{'changed':1}");
        assertThat(post("discard", "{%s, 'state': 'parked'}".formatted(named))).isEqualTo("{'changed':1}");

        assertThat(get(group)).contains("'ready':1", "'dead':1", "'parked':0");
    }

    @Test
    void editRemovesOnlyListedHeaders() {
        call(201, "POST " + topic + "/messages", "{'headers': {'kept': '1', 'tpyo': '2'}}");
        settle(post("receive", "{'wait': '10s'}"), "park");

        call(200, "PATCH " + queue + "/messages/0/0", "{'headers': {'typo': '2'}, 'removeHeaders': ['tpyo', 'none']}");
        post("redrive", "{}");

        assertThat(post("receive", "{'wait': '10s'}"))
                .contains("'kept':'1'", "'typo':'2'")
                .doesNotContain("tpyo");
    }

    @Test
    void exportRetriesTransientErrorsAndReportsOthers() throws IOException {
        Iterator<CompletableFuture<Listing>> pages = List.<CompletableFuture<Listing>>of(
                        CompletableFuture.failedFuture(
                                BrokerException.of(Reason.BROKER_BUSY, "later").retryAfter(Duration.ZERO)),
                        CompletableFuture.failedFuture(BrokerException.of(Reason.TOPIC_NOT_FOUND, "gone")))
                .iterator();
        Export export = new Export(new Listing(List.of(), "0-1"), token -> pages.next(), Encoding.UTF8, Runnable::run);
        assertThat(BodySources.text(export))
                .startsWith("{\"error\":")
                .contains("TOPIC_NOT_FOUND")
                .hasLineCount(1);
    }

    @Test
    void longPollsCanOutnumberWorkerThreads() {
        assertThat(post("receive", "{}")).contains("'messages':[]");
        List<CompletableFuture<HttpResponse<String>>> polls = IntStream.range(0, 60)
                .mapToObj(i -> send("POST " + queue + "/receive", "{'wait': '30s'}"))
                .toList();
        await().atMost(TIMEOUT)
                .until(() -> leader.broker().queues().dispatchers().count() == polls.size());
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
    void fetchingExpiredMessageReturnsNotFound() {
        assertThat(call(200, "PATCH " + topic, "{'config': {'ttl': '1h', 'keepUnsettled': true}}"))
                .contains("'ttl':'1h'", "'keepUnsettled':true");
        call(201, "POST " + topic + "/messages?ttl=1ms", "");
        publish(1);
        await().atMost(TIMEOUT).untilAsserted(() -> call(404, "GET " + topic + "/partitions/0/messages/0", ""));
        assertThat(all("offset", get(topic + "/partitions/0/messages"))).containsExactly("1");
    }

    @Test
    void invalidRequestsReportFieldAndCreateNoGroup() {
        String[][] rows = {
            {"POST " + queue + "/receive", "{'wait': '31s'}", "wait"},
            {"POST " + queue + "/receive", "{'max': 0}", "max"},
            {"POST " + queue + "/receive", "{'lease': '1ms'}", "lease"},
            {"POST " + queue + "/settle", "{'results': [{'token': 'x', 'action': 'ak'}]}", "results[0].action"},
            {"POST " + queue + "/settle", "{'results': [{'action': 'ack'}]}", "results[0].token"},
            {"POST " + queue + "/skip", "{'messages': [{'offset': 1}, null]}", "messages[1]"},
            {"POST " + queue + "/redrive", "{'messages': []}", "messages"},
            {"POST " + queue + "/discard", "{'messages': []}", "messages"},
            {"GET " + queue + "/explain", "", "offset"},
            {"GET " + queue + "/export?state=done", "", "state"},
            {"PATCH " + group, "{'ackMode': 'QUEUE', 'filter': 'a >'}", "filter"},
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
