package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PruneAndGapCommandsTest extends WithRecordingNode {

    @Test
    void pruneDeletesOnlyWithoutDryRun() {
        responder = request -> "{\"groups\": [{\"group\": \"a\"}, {\"group\": \"b\", \"keptBecause\": \"settings\"}]}";

        assertThat(mq.run("group prune --idle 7d --dry-run").ok()).contains("settings");
        assertThat(requests).singleElement().asString().contains("\"dryRun\":true");

        mq.run("group prune --idle 7d --prefix a").ok();
        assertThat(requests).last().asString().doesNotContain("dryRun").contains("\"force\":false", "\"prefix\":\"a\"");
    }

    @Test
    void gapsAreAcceptedOnlyWithoutDryRun() {
        responder = request -> "{\"gaps\": [{\"partition\": 0, \"startOffset\": 17, \"endOffset\": 19}]}";

        assertThat(mq.run("topic accept-gaps t --dry-run").ok()).contains("17", "19");
        assertThat(requests).hasSize(1);

        mq.run("topic accept-gaps t").ok();
        assertThat(requests).endsWith("POST /api/v1/topics/t/accept-gaps {}");
    }
}
