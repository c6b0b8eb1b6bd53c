package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QueueCommandsTest extends WithRecordingNode {

    @Test
    void discardOfNamedLettersLeavesItToTheNodeWhetherTheyAreStillDead() {
        answers = request -> "{\"changed\": 1}";

        mq.run("dead-letters discard g t -m 0:7").ok();

        assertThat(asked)
                .last()
                .asString()
                .startsWith("POST /api/v1/topics/t/groups/g/discard ")
                .contains("\"offset\":7", "\"state\":\"dead\"", "\"expected\":1")
                .doesNotContain("dryRun");
    }

    @Test
    void editCanRemoveAHeaderAndNothingElse() {
        mq.run("dead-letters edit g t -m 7 --remove-header old").ok();

        assertThat(asked).singleElement().asString().contains("\"removeHeaders\":[\"old\"]");
    }
}
