package io.mq.core.broker.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BulkFailureTest {

    private final BrokerException refused = BrokerException.notLeading("no leader");
    private final BrokerException unknown = BrokerException.of(Reason.OUTCOME_UNKNOWN, "the leader is lost");

    @Test
    void requestMayBeRepeatedOnlyIfNothingIsStored() {
        assertThat(BulkFailure.of(new int[] {0, 1}, Map.of(0, refused, 1, refused)))
                .isSameAs(refused);
        assertThat(BulkFailure.of(new int[] {0, 1}, Map.of(0, refused, 1, unknown))
                        .retryAfter())
                .isEmpty();
    }

    @Test
    void partialFailureListsTheMessagesToSendAgain() {
        BrokerException failure = BulkFailure.of(new int[] {0, 1, 2, 0, 1, 1, 1}, Map.of(1, refused, 2, unknown));

        assertThat(failure.reason()).isEqualTo(Reason.OUTCOME_UNKNOWN);
        assertThat(failure.metadata())
                .isEqualTo(Map.of("stored", "2", "refused", "2,5-7", "unknown", "3", "cause", "NOT_LEADER"));
    }
}
