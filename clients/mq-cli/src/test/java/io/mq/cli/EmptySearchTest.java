package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EmptySearchTest extends WithRecordingNode {

    @Test
    void onlyNamesThatEveryPageMissedAreReported() {
        responder = request -> request.contains("cursor")
                ? "{\"scanned\": 1, \"missingFields\": [\"b\"]}"
                : "{\"scanned\": 1, \"missingFields\": [\"a\", \"b\"], \"missingHeaders\": [\"h\"], \"cursor\": \"c\"}";

        assertThat(mq.run("message search t --filter a=b -H h=").failed(0))
                .contains("No examined message has a header or JSON field named 'b'.")
                .doesNotContain("'a'", "'h'");
        assertThat(mq.run("tail t --filter a=b -H h= --exit").failed(0)).contains("has a header named 'h'");
    }
}
