package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProgressRequestsTest extends RequestsThroughFollower {

    private static final String TIME = "'time': '2026-01-31T12:00:00Z'";

    @BeforeEach
    void createGroup() {
        publish(8);
        post("receive", "{'wait': '30s', 'lease': '1h'}");
    }

    @Test
    void restoredMessagesHaveTheirStatesAndAreNotDelivered() {
        String request = """
                {'failed': [{'offset': 2, 'state': 'dead', 'cause': 'time_limit', 'attempts': 4, 'reason': 'slow', %1$s},
                            {'offset': 4, 'state': 'parked', %1$s},
                            {'offset': 5, 'state': 'delayed', 'time': '2999-01-01T00:00:00Z'}],
                 'finished': [{'offset': 0, 'endOffset': 4}, {'offset': 7, 'endOffset': 99}]}""".formatted(TIME);

        assertThat(post("progress", request)).isEqualTo("{'changed':6}");
        assertThat(post("progress", request)).isEqualTo("{'changed':0}");

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(get(queue + "/explain?offset=2"))
                        .contains("'deadLetter'", "'time_limit'", "'attempts':4", "'slow'", "2026-01-31T12:00:00Z"));
        assertThat(get(group)).contains("'leased':1", "'dead':1", "'parked':1", "'delayed':1");
        assertThat(all("offset", post("receive", "{'wait': '30s', 'max': 9}"))).containsExactly("6");
        assertThat(all("offset", get(queue + "/progress"))).containsExactly("1", "3", "7");
        assertThat(all("endOffset", get(queue + "/progress?offset=3"))).containsExactly("4", "8");
    }

    @Test
    void finishedOffsetsArePaged() {
        publish(1500);
        post("receive", "{'wait': '30s', 'lease': '1h', 'max': 1000}");
        post("receive", "{'wait': '30s', 'lease': '1h', 'max': 100}");
        post("progress", "{'finished': [{'offset': 1400, 'endOffset': 1402}]}");

        assertThat(get(queue + "/progress")).isEqualTo("{'finished':[],'nextOffset':1000}");
        assertThat(all("offset", get(queue + "/progress?offset=1000"))).containsExactly("1400");
    }

    @Test
    void invalidRequestChangesNothing() {
        String valid = "{'offset': 1, 'state': 'parked', %s}".formatted(TIME);
        for (String members : List.of(
                "'failed': [%s, {'offset': 2, 'state': 'dead', %s}]".formatted(valid, TIME),
                "'failed': [%s], 'finished': [{'offset': 2, 'endOffset': 1}]".formatted(valid),
                "'failed': [%s], 'finished': [{'offset': 2, 'endOffset': 100003}]".formatted(valid))) {
            call(400, "POST " + queue + "/progress", "{" + members + "}");
        }
        call(
                404,
                "POST " + queue + "/progress",
                "{'failed': [%s, {'offset': 8, 'state': 'parked', %s}]}".formatted(valid, TIME));

        assertThat(get(group)).contains("'parked':0", "'dead':0", "'lag':8");
    }
}
