package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueueCommandsTest extends WithRecordingNode {

    @Test
    void discardSendsExpectedStateAndCount() {
        responder = request -> "{\"changed\": 1}";

        mq.run("dead-letters discard g t -m 0:7").ok();

        assertThat(requests)
                .last()
                .asString()
                .startsWith("POST /api/v1/topics/t/groups/g/discard ")
                .contains("\"offset\":7", "\"state\":\"dead\"", "\"expected\":1")
                .doesNotContain("dryRun");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dead-letters list g t --cause rejected    | cause=rejected
            dead-letters redrive g t --cause rejected | "cause":"rejected"
            dead-letters discard g t --cause rejected | "cause":"rejected"
            group list --kind queue --min-lag 5       | ackMode=QUEUE&minLag=5
            topic list --search der                   | search=der
            """)
    void selectionIsSentToTheNode(String line, String part) {
        mq.run(line).ok();

        assertThat(requests).isNotEmpty().allMatch(request -> request.contains(part));
    }

    @ParameterizedTest
    @ValueSource(strings = {"free", "skip"})
    void commandFailsIfSelectedMessageIsUnchanged(String verb) {
        responder = request -> "{\"changed\": 1}";

        assertThat(mq.run("group " + verb + " g t -m 0:1,0:2").failed(1)).contains("1 message left unchanged");
        mq.run("group " + verb + " g t -m 0:1,0:1").ok();
    }

    @Test
    void editAcceptsHeaderRemovalAsOnlyChange() {
        responder = request -> "{\"timestamp\": \"2026-01-31T12:00:00Z\"}";

        mq.run("dead-letters edit g t -m 7 --remove-header old").ok();

        assertThat(requests).singleElement().asString().contains("\"removeHeaders\":[\"old\"]");
    }
}
