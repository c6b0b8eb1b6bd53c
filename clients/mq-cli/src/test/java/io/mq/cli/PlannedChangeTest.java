package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlannedChangeTest extends WithRecordingNode {

    private static final String PREVIEW = """
            {"effects": [{"text": "Deletes 7 things."}], "plan": "first", "changed": 7, "matched": 7,
             "groups": [{}], "gaps": [{}], "partitions": [{}]}""";

    static Stream<String> commands() {
        return Stream.of(
                "topic delete t",
                "topic shred t",
                "topic alter t --retention 1h",
                "topic purge t",
                "topic trim t --before 5",
                "topic accept-gaps t",
                "group delete g",
                "group alter g --filter n=1",
                "group skip g t -m 0:1",
                "group purge g",
                "group seek g t --to 1h",
                "group prune --idle 1d",
                "dead-letters redrive g t",
                "dead-letters discard g t --all");
    }

    @BeforeEach
    void answerWithAPlan() {
        responder = request -> PREVIEW;
    }

    /** Names the node on the command line, because one from the environment always needs a confirmation. */
    private TestShell.Result answer(String command, String answers) {
        return mq.onTerminal().run(command + " --server " + url, answers);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void planIsShownAndSentBack(String command) {
        assertThat(answer(command, "n\n").failed(1)).containsSubsequence("Deletes 7 things.", "[y/N]");
        assertThat(answer(command + " --dry-run", "").failed(0))
                .containsAnyOf("Deletes 7 things.", "Would delete 1 group");
        assertThat(requests).hasSize(2).allMatch(request -> request.contains("dryRun"));

        answer(command, "y\n").ok();

        assertThat(requests).last().asString().containsPattern("plan\\W+first").doesNotContain("dryRun");
    }

    @Test
    void changeWithoutEffectsNeedsNoConfirmation() {
        responder = request -> "{\"effects\": [], \"plan\": \"first\"}";

        assertThat(answer("topic alter t --retention 9d", "").failed(0)).doesNotContain("[y/N]");
        assertThat(requests).last().asString().contains("\"plan\":\"first\"");
    }

    @Test
    void declaringAnExistingGroupWithAFilterShowsThePlan() {
        assertThat(answer("group create g --filter n=1", "n\n").failed(1)).contains("Deletes 7 things.");
        assertThat(requests).allMatch(request -> request.startsWith("GET") || request.contains("dryRun"));
    }

    @Test
    void changedPlanNeedsAnotherConfirmation() {
        responder = request -> request.contains("plan=first") ? """
                {"reason": "PLAN_CHANGED", "detail": "more", "effects": [{"text": "Deletes 9 things."}], "plan": "second"}""" : PREVIEW;

        assertThat(answer("topic delete t", "y\nn\n").failed(1))
                .containsSubsequence("7 things", "[y/N]", "9 things", "[y/N]");
        assertThat(requests).hasSize(2);

        answer("topic delete t", "y\ny\n").ok();
        assertThat(requests).endsWith("DELETE /api/v1/topics/t?plan=second");
    }

    @Override
    protected void respond(HttpExchange exchange) throws IOException {
        status = responder.apply(exchange.getRequestURI().toString()).contains("PLAN_CHANGED") ? 409 : 200;
        super.respond(exchange);
    }
}
