package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScheduledCommandTest extends WithRecordingNode {

    @Test
    void cancelFollowsTheCursorAndReportsMessagesThatFellDue() {
        responder = request -> request.contains("cursor")
                ? "{\"matched\": 2, \"cancelled\": 2}"
                : "{\"matched\": 5, \"cancelled\": 4, \"cursor\": \"c\"}";

        assertThat(mq.run("scheduled cancel t --key k").errors())
                .contains("Cancelled 6 scheduled messages", "Another 1 fell due");
        assertThat(requests)
                .containsExactly(
                        "POST /api/v1/topics/t/scheduled/cancel?key=k",
                        "POST /api/v1/topics/t/scheduled/cancel?key=k&cursor=c");
    }

    @Test
    void cancelNeedsEitherCriteriaOrAll() {
        assertThat(mq.run("scheduled cancel t").failed(2)).contains("--all");
        assertThat(mq.run("scheduled cancel t text --all").failed(2)).contains("--all");
        assertThat(requests).isEmpty();
    }

    @Test
    void cancelFailsIfNothingMatches() {
        assertThat(mq.run("scheduled cancel t text").failed(1)).contains("no scheduled message matches");
    }

    @Test
    void decliningThePromptSendsOnlyADryRun() {
        responder = request -> "{\"matched\": 5}";

        assertThat(mq.onTerminal().run("scheduled cancel t --all", "n\n").failed(1))
                .contains("5 scheduled messages", "any new ones");
        assertThat(requests).singleElement().asString().endsWith("dryRun=true");
    }
}
