package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TransactionCommandTest extends WithRecordingNode {

    @Test
    void listSaysWhenItIsIncomplete() {
        responder =
                request -> "{\"total\": 300, \"transactions\": [{\"xid\": \"1:0a:0b\", \"topics\": [\"a\", \"b\"]}]}";

        TestShell.Result result = mq.run("transaction list");

        assertThat(result.ok()).contains("1:0a:0b", "a,b");
        assertThat(result.errors()).contains("oldest 1 of 300");
    }

    @Test
    void forcingFailsIfTheOppositeOutcomeCameFirst() {
        responder = request -> "{\"state\": \"heuristic_rollback\"}";

        mq.run("transaction rollback -- -7:0a:0b").ok();

        assertThat(mq.run("transaction commit x").failed(1)).contains("already rolled back");
        assertThat(requests)
                .containsExactly(
                        "POST /api/v1/transactions/-7%3A0a%3A0b/rollback", "POST /api/v1/transactions/x/commit");
    }
}
