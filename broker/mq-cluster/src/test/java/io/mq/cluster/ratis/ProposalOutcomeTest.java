package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProposalOutcomeTest {

    @Test
    void outcomesKeepTheOrderThatReleasedVersionsSend() {
        assertThat(ProposalOutcome.values())
                .extracting(ProposalOutcome::name)
                .containsExactly("COMMITTED", "UNKNOWN", "NOT_LEADING", "NOT_READY", "BUSY", "DISK_FULL", "ENDED");
    }
}
