package io.mq.web.resource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Record;
import io.mq.core.broker.group.KafkaGroups;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.message.Due;
import io.mq.core.message.group.KafkaGroupId;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.web.RawHttp;
import io.mq.web.WebFixture;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests deduplication ids, pauses, limits, priority order and Kafka group ids over REST. */
class JobControlRequestsTest extends RequestsThroughFollower {

    private String publishWith(WebFixture node, int status, String path, String... keys) throws IOException {
        String[] headers = Stream.of(keys).map(key -> "Idempotency-Key: " + key).toArray(String[]::new);
        RawHttp.Answer answer = new RawHttp(node.address())
                .send("POST", "/api/v1" + topic + path, "{\"payload\": \"\"}".getBytes(UTF_8), headers);
        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        return answer.body().replace('"', '\'');
    }

    @Test
    void everyFormOfAKeyIsTheSameIdOnEveryPath() throws IOException {
        leader.broker()
                .publisher()
                .publish(new PublishRequest(
                        name,
                        OptionalInt.empty(),
                        new Record(Optional.empty(), UTF_8.encode("m"), List.of()),
                        false,
                        Optional.empty(),
                        Due.NOW,
                        DeduplicationId.parse("id", "a+\", à")))
                .join();

        for (WebFixture node : List.of(leader, follower)) {
            for (String path : List.of("/messages", "/messages?delay=1h", "/messages/batch")) {
                for (String key : List.of("a+\", à", "\"a+\\\", à\"", "%\"a+%22, %c3%a0\"")) {
                    assertThat(publishWith(node, 201, path, key))
                            .as("%s %s", path, key)
                            .contains("'duplicate':true");
                }
            }
        }
        assertThat(publishWith(follower, 201, "/messages", "a+\", é"))
                .contains("'offset':1")
                .doesNotContain("duplicate");
    }

    @Test
    void unclearKeysStoreNothing() throws IOException {
        for (WebFixture node : List.of(leader, follower)) {
            for (String path : List.of("/messages", "/messages/batch")) {
                for (String key : List.of("", "\"\"", "\"open", "%\"%f\"", "%\"%ff\"", "x".repeat(257))) {
                    assertThat(publishWith(node, 400, path, key)).contains("Idempotency-Key");
                }
                assertThat(publishWith(node, 400, path, "a", "b")).contains("more than once");
            }
        }
        assertThat(get(topic)).contains("'messages':0");
    }

    @Test
    void windowIsATopicSetting() {
        assertThat(get(topic)).contains("'deduplicationWindow':'5m'");
        assertThat(call(200, "PATCH " + topic, "{'config': {'deduplicationWindow': '1h'}}"))
                .contains("'deduplicationWindow':'1h'");
        assertThat(call(400, "PATCH " + topic, "{'config': {'deduplicationWindow': '8d'}}"))
                .contains("1s to 7 days");
    }

    @Test
    void groupShowsAKafkaIdThatDiffersFromItsName() {
        KafkaGroupId id = KafkaGroupId.of("back:" + name);
        leader.broker().groups().commit(id.name(), name, 0, 0, "").join();
        assertThat(get("/groups/" + id.name())).doesNotContain("kafkaGroupId");

        KafkaGroups kafka = leader.broker().groups().kafka();
        kafka.ids().claim(kafka.elect(0).join(), id).join();

        assertThat(get("/groups/" + id.name())).contains("'kafkaGroupId':'" + id.text() + "'");
    }

    @Test
    void pauseOutlastsARoundTripOfTheSettings() {
        publish(3);
        call(404, "POST " + group + "/pause", "{}");
        String settings = call(200, "PUT " + group, "{'rateLimit': 1000.5, 'concurrencyLimit': 1}");
        call(400, "POST " + group + "/pause", "{'duration': '0s'}");
        assertThat(call(200, "POST " + group + "/pause", "{'duration': '1h'}")).contains("since", "until");

        assertThat(call(200, "PUT " + group, settings)).isEqualTo(settings);

        assertThat(List.of(get(group), get("/groups?prefix=" + name)))
                .allSatisfy(json -> assertThat(json).contains("'pause':{", "'rateLimit':1000.5"));
        assertThat(all("token", post("receive", "{}"))).isEmpty();
        call(204, "POST " + group + "/resume", "");
        assertThat(all("token", post("receive", "{'max': 3, 'wait': '30s'}"))).hasSize(1);
    }

    @Test
    void invalidRatesAreRefused() {
        for (String rate : List.of("-1", "1e999", "0.0001", "'NaN'", "true")) {
            assertThat(call(400, "PUT " + group, "{'rateLimit': " + rate + "}")).containsPattern("rate(L|_l)imit");
        }
    }

    @Test
    void urgentMessageOvertakesTheBacklog() {
        publish(3000);
        call(201, "POST " + topic + "/messages", "{'headers': {'mq.priority': '9'}}");

        assertThat(all("offset", post("receive", "{'priorityOrder': true, 'wait': '30s'}")))
                .containsExactly("3000");
    }

    @Test
    void pruningNeedsAnIdleTimeAndKeepsToItsPrefix() {
        String commit = "{'topic': '%s', 'offset': 0}".formatted(name);
        call(200, "PUT " + group + "/offsets", commit);
        call(200, "PUT /groups/prune/offsets", commit);
        call(400, "POST /idle-groups/prune", "{}");
        call(400, "POST /idle-groups/prune", "{'idle': '0s', 'prefix': 'p*'}");
        assertThat(call(200, "POST /idle-groups/prune", "{'idle': '7d'}")).isEqualTo("{'groups':[]}");

        assertThat(call(200, "POST /idle-groups/prune", "{'idle': '0s', 'prefix': 'pruning'}"))
                .contains(name)
                .doesNotContain("keptBecause");
        call(404, "GET " + group, "");
        get("/groups/prune");
    }

    @Test
    void onlyACompactedTopicAcceptsGaps() {
        assertThat(call(400, "POST " + topic + "/accept-gaps", "{}")).contains("mq topic trim");
        call(200, "PATCH " + topic, "{'config': {'cleanupPolicy': 'compact'}}");
        assertThat(call(200, "POST " + topic + "/accept-gaps", "{}")).isEqualTo("{'gaps':[]}");
    }
}
