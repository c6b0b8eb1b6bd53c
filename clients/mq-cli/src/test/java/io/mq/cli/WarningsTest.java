package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WarningsTest extends WithRecordingNode {

    @Test
    void warningGoesToStandardError() {
        responder = request -> "{\"warning\": \"keys move\"}";

        TestShell.Result result = mq.run("topic alter t --partitions 2");

        assertThat(result.ok()).isEmpty();
        assertThat(result.errors()).contains("mq: warning: keys move");
    }

    @Test
    void warningOfSeveralPagesIsPrintedOnce() {
        responder = request -> "{\"warning\": \"quote it\"%s}"
                .formatted(request.contains("cursor=c") ? "" : ", \"cursor\": \"c\", \"remaining\": 1");

        assertThat(mq.run("message search t --filter a-b>3").errors()).containsOnlyOnce("mq: warning: quote it");
        assertThat(requests).hasSizeGreaterThan(1);
    }
}
