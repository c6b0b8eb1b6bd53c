package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterCommandTest extends WithRecordingNode {

    @Test
    void retentionIsResumed() {
        responder = request -> "{}";

        mq.run("cluster resume-retention --yes").ok();

        assertThat(requests).containsExactly("POST /api/v1/cluster/resume-retention");
    }

    @ParameterizedTest
    @CsvSource({
        "describe, GET /api/v1/cluster",
        "drain n1, POST /api/v1/cluster/nodes/n1/drain",
        "resume n1, POST /api/v1/cluster/nodes/n1/resume",
        "remove a/b, DELETE /api/v1/cluster/nodes/a%2Fb",
        "transfer 0 n2, PUT /api/v1/cluster/shards/0/leader {\"nodeId\":\"n2\"}",
        "upgrade, POST /api/v1/cluster/upgrade"
    })
    void explicitServerNeedsNoConfirmation(String verb, String request) {
        assertThat(mq.onTerminal().run("cluster --url=" + url + "/ " + verb).failed(0))
                .isEmpty();
        assertThat(requests).containsExactly(request);
    }

    @ParameterizedTest
    @ValueSource(strings = {"''", ".."})
    void invalidNameSendsNoRequest(String name) {
        assertThat(mq.run("cluster remove " + name + " --url " + url).failed(2))
                .contains("name")
                .hasLineCount(1);
        assertThat(requests).isEmpty();
    }

    @Test
    void controlCharactersFromTheNodeAreEscaped() {
        responder = request -> "node\nn1\033[2J\n";

        assertThat(mq.run("cluster describe").ok()).isEqualTo("node\nn1\\u001b[2J\n");
    }
}
