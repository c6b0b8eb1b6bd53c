package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailurePatternRequestsTest extends RequestsThroughFollower {

    @BeforeEach
    void rejectThreeAndParkOne() {
        publish(4);
        List<String> reasons = List.of("Card declined", "Timeout for ORD-1", "Timeout for ORD-2", "Timeout for ORD-3");
        for (int i = 0; i < reasons.size(); i++) {
            String token = all("token", post("receive", "{'wait': '30s', 'lease': '1h'}"))
                    .get(0);
            post(
                    "settle",
                    "{'results': [{'token': '%s', 'action': '%s', 'reason': '%s'}]}"
                            .formatted(token, i < 3 ? "reject" : "park", reasons.get(i)));
        }
    }

    @Test
    void patternsAreCountedBesideTheExactReasons() {
        String tally = get(queue + "/reasons");

        assertThat(all("pattern", tally)).containsExactly("Timeout for <*>", "Card declined");
        assertThat(all("example", tally)).containsExactly("Timeout for ORD-1", "Card declined");
        assertThat(all("reason", tally)).hasSize(3);
        assertThat(all("example", get(queue + "/reasons?search=m2"))).containsExactly("Timeout for ORD-2");
    }

    @Test
    void nearestPatternsTolerateTypos() {
        assertThat(all("pattern", get(queue + "/reasons?near=card+declnied"))).containsExactly("Card declined");
        assertThat(all("pattern", get(queue + "/reasons?near=4711"))).isEmpty();
    }

    @Test
    void patternSelectsTheSameMessagesInEachOperation() {
        for (String verb : List.of("/messages", "/export")) {
            assertThat(all("payload", get(queue + verb + "?encoding=utf8&pattern=Timeout+for+%3C*%3E")))
                    .containsExactly("m1", "m2");
        }
        assertThat(post("discard", "{'pattern': 'Timeout for <*>', 'search': 'm1'}"))
                .isEqualTo("{'changed':1}");
        assertThat(post("redrive", "{'pattern': 'Timeout for <*>'}")).contains("'matched':1", "'redriven':1");
        assertThat(get(group)).contains("'dead':1", "'parked':1");
    }

    @Test
    void dryRunsAndPartialReasonsChangeNothing() {
        assertThat(post("redrive", "{'dryRun': true}")).contains("'matched':4");
        assertThat(post("redrive", "{'dryRun': true, 'messages': [{'offset': 3}, {'offset': 9}]}"))
                .contains("'matched':1");
        assertThat(post("redrive", "{'dryRun': true, 'search': 'Timeout'}")).contains("'matched':2");
        assertThat(post("redrive", "{'dryRun': true, 'state': 'parked'}")).contains("'matched':1");
        assertThat(post("redrive", "{'pattern': 'Timeout'}")).contains("'matched':0");
        post("discard", "{'reason': 'Timeout'}");
        post("discard", "{'reason': 'Timeout for <*>'}");
        call(400, "POST " + queue + "/discard", "{'search': ''}");
        call(400, "POST " + queue + "/redrive", "{'search': ''}");
        call(400, "POST " + queue + "/redrive", "{'dryRun': true, 'action': 'cancel'}");

        assertThat(get(group)).contains("'dead':3", "'parked':1", "'state':'none'");
    }
}
