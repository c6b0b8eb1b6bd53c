package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConnectionCommandTest extends WithRecordingNode {

    @Test
    void listSummarizesFlowsAndNamesSilentNodes() {
        responder = request -> """
                {"silentNodes": ["n3"], "connections": [{"id": "ab12", "flows": [
                  {"direction": "publish", "topic": "invoices"},
                  {"direction": "consume", "topic": "orders", "group": "billing"}]}]}""";

        TestShell.Result result = mq.run("connection list --group billing --sort DELIVERED_PER_SECOND");

        assertThat(result.ok()).contains("ab12", "invoices", "billing:orders");
        assertThat(result.errors()).contains("no answer from n3");
        assertThat(requests).containsExactly("GET /api/v1/client-connections?group=billing&sort=deliveredPerSecond");
    }
}
