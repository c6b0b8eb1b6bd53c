package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlanRequestsTest extends RequestsThroughFollower {

    private static String planOf(String response) {
        return all("plan", response).get(0);
    }

    private static String confirming(String response) {
        return "{'plan': '" + planOf(response) + "'}";
    }

    /** Publishes a job for each action, and settles it that way. */
    private void work(String... actions) {
        call(200, "PUT " + group, "{'ackMode': 'QUEUE', 'brakePercent': 100}");
        publish(actions.length);
        for (String action : actions) {
            settle(post("receive", "{'max': 1, 'wait': '10s'}"), action);
        }
    }

    @Test
    void topicDeletionCountsScheduledMessagesAndSchedulesAndARefusalHasTheNewPlan() {
        call(201, "POST " + topic + "/messages", "{'payload': '', 'delay': '1h'}");
        String shown = call(200, "DELETE " + topic + "?dryRun=true", "");
        assertThat(shown).contains("Deletes 1 scheduled message.");
        call(201, "PUT /schedules/" + name + "/nightly", "{'cron': '0 3 1 1 *'}");

        String refusal = call(409, "DELETE " + topic + "?plan=" + planOf(shown), "");

        assertThat(refusal).contains("'reason':'PLAN_CHANGED'", "'text':'Deletes 1 repeating schedule.'");
        call(204, "DELETE " + topic + "?plan=" + planOf(refusal), "");
        call(404, "GET " + topic, "");
    }

    @Test
    void groupDeletionAndSeekCountJobsByWhatHappensToThem() {
        work("ack", "ack", "reject", "park");

        assertThat(call(200, "DELETE " + group + "?dryRun=true", ""))
                .contains("loses 1 unsettled job (1 parked).", "can no longer redrive 1 dead letter.");
        String seek = "POST " + group + "/seek";
        String replay = "{'topic': '" + name + "', 'to': 'earliest', %s}";
        String shown = call(200, seek, replay.formatted("'dryRun': true"));
        assertThat(shown)
                .contains(
                        "runs 2 finished jobs again, including any that were skipped or cancelled.",
                        "Keeps 1 dead letter");
        assertThat(call(200, seek, "{'allTopics': true, 'to': 'latest', 'dryRun': true}"))
                .contains("skips 1 unsettled job.");

        call(200, seek, replay.formatted("'plan': '" + planOf(shown) + "'"));
        assertThat(get(group)).contains("'ready':2", "'parked':1", "'dead':1");
    }

    @Test
    void redriveAndDiscardTakeOnlyTheMessagesOfTheirPlans() {
        work("reject", "reject");
        String discard = post("discard", "{'dryRun': true}");
        String redrive = post("redrive", "{'dryRun': true}");
        assertThat(discard).contains("Discards 2 dead letters");
        long planned = System.currentTimeMillis();
        await().atMost(Duration.ofMinutes(1)).until(() -> System.currentTimeMillis() > planned);
        work("reject");

        assertThat(post("discard", confirming(discard))).isEqualTo("{'changed':2}");

        String refusal = call(409, "POST " + queue + "/redrive", confirming(redrive));
        assertThat(refusal).contains("Delivers 1 dead letter");
        assertThat(post("redrive", confirming(refusal))).contains("'matched':1");
    }

    @Test
    void skipIsRefusedIfItWouldDropMoreThanItsPlan() {
        work("park");
        String skip = "{'messages': [{'offset': 0}, {'offset': 1}], %s}";
        String shown = post("skip", skip.formatted("'dryRun': true"));
        assertThat(shown).contains("skips 1 message for good.");
        work("park");

        String refusal = call(409, "POST " + queue + "/skip", skip.formatted("'plan': '" + planOf(shown) + "'"));

        assertThat(post("skip", skip.formatted("'plan': '" + planOf(refusal) + "'")))
                .isEqualTo("{'changed':2}");
        call(400, "POST " + queue + "/skip", "{'id': 'any', 'dryRun': true}");
    }

    @Test
    void cancellationSparesWhatWasScheduledAfterItsDryRun() {
        String schedule = "{'payload': '', 'delay': '1h'}";
        String cancel = "POST " + topic + "/scheduled/cancel?all=true&";
        call(201, "POST " + topic + "/messages", schedule);
        Instant until = Instant.parse(
                all("until", call(200, cancel + "dryRun=true", "")).get(0));
        await().atMost(Duration.ofMinutes(1)).until(() -> System.currentTimeMillis() > until.toEpochMilli());
        call(201, "POST " + topic + "/messages", schedule);

        assertThat(call(200, cancel + "until=" + until, "")).contains("'cancelled':1");
        assertThat(get(topic)).contains("'scheduled':1");
    }

    @Test
    void causeNoneSelectsOnlyWhatAWorkerHasParked() {
        call(200, "PUT " + group, "{'maxAttempts': 1, 'afterLastAttempt': 'PARK_KEY'}");
        work("park", "nack");

        assertThat(post("discard", "{'state': 'parked', 'cause': 'none'}")).isEqualTo("{'changed':1}");
        assertThat(get(group)).contains("'parked':1");
    }

    @Test
    void partitionsThatWouldMoveKeysAreRefusedInADryRunToo() {
        call(201, "POST " + topic + "/messages", "{'key': 'a2V5'}");

        assertThat(call(409, "PATCH " + topic, "{'partitions': 3, 'dryRun': true}"))
                .contains("KEYS_WOULD_MOVE");
        assertThat(call(409, "PATCH " + topic, "{'partitions': 3}")).contains("KEYS_WOULD_MOVE");
    }

    @Test
    void retentionOfADeadLetterTopicCountsTheDeadLettersThatItDeletes() {
        work("reject");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> send("GET " + topic + ".dlq", "").join().body().contains("\"messages\":1"));
        String change = "{'config': {'retention': '1ms'}, 'dryRun': true}";

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(call(200, "PATCH " + topic + ".dlq", change))
                        .contains("Deletes 1 message now.", "can no longer redrive 1 dead letter."));
    }

    @Test
    void editKeepsRepeatedHeaders() {
        work("park");

        assertThat(call(
                        200,
                        "PATCH " + queue + "/messages/0/0",
                        "{'headerList': [{'name': 'hop', 'value': '1'}, {'name': 'hop', 'value': '2'}]}"))
                .contains("{'name':'hop','value':'1'},{'name':'hop','value':'2'}");
    }

    @Test
    void rolesAndLimitsAreChangedOneByOne() {
        call(201, "POST /access/users", "{'name': 'kim', 'roles': ['a', 'b']}");
        assertThat(call(200, "PATCH /access/users/kim", "{'addRoles': ['c'], 'removeRoles': ['a']}"))
                .contains("'roles':['b','c']");
        call(400, "PATCH /access/users/kim", "{'roles': [], 'addRoles': ['c']}");

        call(200, "PATCH /access/quotas", "{'user': 'kim', 'connections': 2, 'consumeBytes': 2048}");
        assertThat(call(200, "PATCH /access/quotas", "{'user': 'kim', 'topics': 0, 'remove': ['consumeBytes']}"))
                .isEqualTo("{'connections':2,'topics':0,'user':'kim'}");
        call(400, "PATCH /access/quotas", "{'user': 'kim', 'topics': 1, 'remove': ['topics']}");
    }

    @Test
    void newFilterIsPlanned() {
        call(200, "PUT " + group, "{'topics': ['" + name + "']}");
        publish(2);
        String shown = call(200, "PATCH " + group, "{'filter': 'n = 7', 'dryRun': true}");
        assertThat(shown).contains("loses 2 unread messages.");
        assertThat(get(group)).contains("'filter':''");

        call(409, "PUT " + group, "{'filter': 'n = 8', 'plan': '" + planOf(shown) + "'}");
        assertThat(call(200, "PATCH " + group, "{'filter': 'n = 7', 'plan': '" + planOf(shown) + "'}"))
                .isEqualTo("{'ackMode':'LOG','filter':'n = 7'}");
    }

    @Test
    void failIfExistsLeavesAGroupOrScheduleAsItIs() {
        String create = "PUT " + group + "?failIfExists=true";
        call(400, create, "{'dryRun': true}");
        call(200, create, "{'ackMode': 'LOG'}");
        assertThat(call(409, create, "{'ackMode': 'LOG'}")).contains("GROUP_EXISTS");
        call(409, create, "{'ackMode': 'QUEUE'}");
        assertThat(get(group)).contains("'ackMode':'LOG'");

        String schedule = "/schedules/" + name + "/s";
        List<Integer> statuses = IntStream.rangeClosed(1, 8)
                .mapToObj(day -> send("PUT " + schedule + "?failIfExists=true", "{'cron': '0 3 " + day + " 1 *'}"))
                .toList()
                .stream()
                .map(response -> response.join().statusCode())
                .toList();
        assertThat(statuses).containsOnly(201, 409).containsOnlyOnce(201);
        assertThat(get(schedule)).contains("0 3 " + (statuses.indexOf(201) + 1) + " 1 *");
    }

    @Test
    void misspeltGroupIsRefused() {
        String places = "{'messages': [{'offset': 0}]}";
        call(404, "DELETE " + group + "?dryRun=true", "");
        call(404, "POST " + group + "/seek", "{'allTopics': true, 'to': 'latest'}");
        call(404, "POST " + group + "/purge", "{}");
        call(404, "POST " + group + "/pause", "{}");
        call(404, "POST " + queue + "/redrive", "{}");
        call(404, "POST " + queue + "/discard", "{'dryRun': true}");
        call(404, "POST " + queue + "/skip", places);
        call(404, "POST " + queue + "/free", places);
        call(404, "PATCH " + group, "{'rateLimit': 1}");
        call(404, "POST " + group + "/seek", "{'topic': '" + name + "', 'to': 'latest'}");
        call(404, "GET " + group, "");

        call(200, "POST " + group + "/seek", "{'topic': '" + name + "', 'to': 'latest', 'create': true}");
        get(group);
    }
}
