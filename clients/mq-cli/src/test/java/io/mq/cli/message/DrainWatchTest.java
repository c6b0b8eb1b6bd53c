package io.mq.cli.message;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.cli.shell.Json;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DrainWatchTest {
    private static final String PAUSE = "partition 0 of topic 't' is paused: 10000 messages wait";

    private final List<String> notes = new ArrayList<>();
    private final DrainWatch watch = new DrainWatch("t", notes::add);

    private static Json group(int ready, int leased, String problem) {
        return Json.parse("""
                {"topics": [{"topic": "t", "ready": %d, "leased": %d, "delayed": 0}], "problems": ["%s"]}
                """.formatted(ready, leased, problem)).orElseThrow();
    }

    @Test
    void keepsWaitingForLeasedMessagesAndPrintsEachReasonOnce() {
        assertThat(watch.isDrained(group(0, 1, ""), ofSeconds(1))).isFalse();
        assertThat(notes).isEmpty();

        assertThat(watch.isDrained(group(0, 1, ""), ofSeconds(4))).isFalse();
        assertThat(watch.isDrained(group(2_000, 1, PAUSE), ofSeconds(5))).isFalse();
        assertThat(watch.isDrained(group(2_000, 1, PAUSE), ofSeconds(599))).isFalse();

        assertThat(notes).containsExactly("mq: waiting: 1 message leased, 0 delayed", "mq: waiting: " + PAUSE);
        assertThat(watch.isDrained(group(0, 0, ""), ofSeconds(601))).isTrue();
    }

    @Test
    void failsIfQueueStaysPausedWithNoLeasedMessages() {
        assertThat(watch.isDrained(group(2_000, 1, PAUSE), ofSeconds(20))).isFalse();
        assertThat(watch.isDrained(group(2_000, 0, PAUSE), ofSeconds(31))).isFalse();

        assertThatThrownBy(() -> watch.isDrained(group(2_000, 0, PAUSE), ofSeconds(33)))
                .hasMessageContaining(PAUSE);
    }
}
