package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the listing and cancelling of scheduled messages over REST. */
class ScheduleRequestsTest extends RequestsThroughFollower {

    private void schedule(String key, String delay, int amount) {
        String payload =
                Base64.getEncoder().encodeToString(("{\"amount\":" + amount + "}").getBytes(StandardCharsets.UTF_8));
        call(
                201,
                "POST " + topic + "/messages",
                "{'payload': '%s', 'key': '%s', 'delay': '%s', 'headers': {'in': '%3$s'}}"
                        .formatted(payload, key, delay));
    }

    private List<String> keys(String query) {
        return all("key", get(topic + "/scheduled?" + query));
    }

    @Test
    void messagesAreSelectedByContentAndTime() {
        schedule("late", "9d", 189);
        schedule("soon", "1h", 5);
        Instant tomorrow = Instant.now().plus(Duration.ofDays(1));

        assertThat(keys("")).containsExactly("soon", "late");
        assertThat(keys("dueUntil=" + tomorrow)).containsExactly("soon");
        assertThat(keys("dueFrom=" + tomorrow)).containsExactly("late");
        assertThat(keys("since=" + tomorrow)).isEmpty();
        assertThat(keys("header.in=1h")).containsExactly("soon");
        assertThat(keys("filter=%22in%22%20IS%20NOT%20NULL")).containsExactly("soon", "late");
        String cancel = "POST " + topic + "/scheduled/cancel?filter=amount%3E100";
        assertThat(call(200, cancel + "&dryRun=true", "")).contains("'matched':1", "'cancelled':0");
        assertThat(call(200, cancel, "")).contains("'cancelled':1").doesNotContain("cursor");
        assertThat(keys("")).containsExactly("soon");
    }

    @Test
    void unclearRequestsCancelNothing() {
        schedule("kept", "1h", 1);
        String cancel = "POST " + topic + "/scheduled/cancel?";
        for (String query : List.of(
                "",
                "filter=%20",
                "partition=0&key=",
                "partition=0&filter=%20",
                "header.in=",
                "all=true&dryRun",
                "all=true&dryRun=maybe",
                "all=true&max=1",
                "all=true&cursor=x",
                "dueFrom=2031-01-01T00:00:00Z&dueUntil=2030-01-01T00:00:00Z")) {
            call(400, cancel + query, "");
        }
        call(400, cancel + "all=true", "{'dryRun': true}");
        assertThat(keys("")).containsExactly("kept");
    }
}
