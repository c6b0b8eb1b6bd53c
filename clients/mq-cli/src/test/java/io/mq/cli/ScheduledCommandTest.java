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
                .contains("5 scheduled messages");
        assertThat(requests).singleElement().asString().endsWith("dryRun=true");
    }

    @Test
    void confirmedCancellationKeepsToTheTimeOfItsDryRun() {
        responder = request -> "{\"matched\": 1%s%s}"
                .formatted(
                        request.contains("dryRun") ? ", \"until\": \"2026-01-01T00:00:00Z\"" : "",
                        request.contains("cursor") ? "" : ", \"cursor\": \"c\"");

        mq.onTerminal()
                .run("scheduled cancel t --until 2030-01-01T00:00:00Z", "y\n")
                .ok();

        assertThat(requests).hasSize(4).first().asString().contains("until=2030");
        assertThat(requests.stream().skip(1))
                .allMatch(request -> request.contains("until=2026") && !request.contains("until=2030"));
    }
}
