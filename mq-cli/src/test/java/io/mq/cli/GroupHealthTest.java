package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GroupHealthTest extends WithRecordingNode {
    private static final String GROUP = """
            {"name": "g", "state": "stuck", "stalls": [{"description": "it hangs", "advice": "Restart it."}]}""";

    @Test
    void descriptionOfStalledGroupGivesCauseAndAdvice() {
        responder = request -> GROUP;

        assertThat(mq.run("group describe g").ok()).contains("state  stalled", "it hangs", "Restart it.");
    }

    @Test
    void listSaysStalledButItsJsonKeepsTheReleasedState() {
        responder = request -> "{\"summaries\": [" + GROUP + "]}";

        assertThat(mq.run("group list").ok()).contains("stalled").hasLineCount(2);
        assertThat(mq.run("group list --json").ok()).contains("stuck").doesNotContain("stalled");
    }
}
