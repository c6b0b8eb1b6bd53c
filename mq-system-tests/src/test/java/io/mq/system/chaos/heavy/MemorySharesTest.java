package io.mq.system.chaos.heavy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemorySharesTest {

    @Test
    void shareIsExceededOnceItIsMoreThanOneRequestOverItsLimit() {
        String metrics = """
                # TYPE mq_memory_limit_bytes gauge
                mq_memory_limit_bytes{share="journal"} 3.3554432E7
                mq_memory_limit_bytes{share="queue-state"} 4.194304E7
                mq_memory_limit_bytes{share="http-requests"} 9678328.0
                mq_memory_used_bytes{share="http-requests"} 3.35553E7
                mq_memory_used_bytes{share="journal"} 4.194304E7
                mq_memory_used_bytes{share="queue-state"} 2.42221056E8
                """;
        assertThat(MemoryShares.findExceeded(metrics))
                .containsExactly("the share 'queue-state' uses 242221056 bytes of 62914560");
    }

    @Test
    void versionWithoutSharesExceedsNone() {
        assertThat(MemoryShares.findExceeded("mq_ready 1.0\n")).isEmpty();
    }
}
