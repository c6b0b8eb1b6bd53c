package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WarningRequestsTest extends RequestsThroughFollower {

    @Test
    void groupWarnsUntilItsFilterIsCorrected() {
        String changed = call(200, "PUT " + group, "{'filter': 'jms:retry-count > 3'}");

        assertThat(call(200, "PUT " + group, changed)).contains("'warning':'the filter reads retry-count");
        // Backups send the settings to other nodes, which may not know the member.
        assertThat(all("warning", get(group))).hasSize(1);
        assertThat(call(200, "PUT " + group, "{'filter': 'retry - count > 3'}")).doesNotContain("'warning'");
    }

    @Test
    void everySearchRefusesAHyphenatedNameUnlessItIsAJmsSelector() {
        for (String line : List.of("GET %s/messages", "GET %s/tail", "GET %s/scheduled", "POST %s/scheduled/cancel")) {
            assertThat(call(400, line.formatted(topic) + "?filter=a-b%3E3", ""))
                    .contains("a-b as a subtraction", "for a JSON field");
            assertThat(call(200, line.formatted(topic) + "?filter=jms:a-b%3E3", ""))
                    .contains("'warning':'the filter reads a-b");
        }
    }
}
