package io.mq.grpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StatusSizeTest {

    @Test
    void metadataThatWouldNotFitTheTrailersIsLeftOut() {
        BrokerException refusal = BrokerException.of(
                Reason.INVALID_FIELD, "wrong", Map.of("position", "1", "equivalent", "ä".repeat(2000)));

        BrokerException received =
                StatusMapping.fromStatus(StatusMapping.toException(refusal)).orElseThrow();

        assertThat(received.metadata()).containsOnlyKeys("position");
    }
}
