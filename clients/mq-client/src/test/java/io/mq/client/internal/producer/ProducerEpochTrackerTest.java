package io.mq.client.internal.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.mq.client.MqException;
import io.mq.client.internal.support.Reasons;
import io.mq.proto.PublishStreamInit;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ProducerEpochTrackerTest {

    private final ProducerEpochTracker epochs = ProducerEpochTracker.forExplicitId();

    private OptionalInt attempt() {
        PublishStreamInit.Builder init = PublishStreamInit.newBuilder();
        epochs.addExpectedEpoch(init);
        return init.hasAfterEpoch() ? OptionalInt.of(init.getAfterEpoch()) : OptionalInt.empty();
    }

    private boolean retriesAfterFenceBy(int epoch) {
        return epochs.tryRecoverFromSelfFencing(new MqException(
                Code.ABORTED,
                Reasons.PRODUCER_FENCED,
                "fenced",
                false,
                false,
                Optional.empty(),
                Map.of("epoch", Integer.toString(epoch)),
                null));
    }

    /** An unconditional attempt that a slow node delays would fence the stream that has replaced it. */
    @Test
    void takesAnIdOverWithConditionalAttempts() {
        assertThat(attempt()).hasValue(0);
        assertThat(retriesAfterFenceBy(9)).isTrue();
        assertThat(attempt()).hasValue(9);

        epochs.onStreamOpened(10);
        assertThat(retriesAfterFenceBy(11)).isFalse();
    }

    @Test
    void dropsTheConditionIfTheShardsDisagree() {
        assertThat(retriesAfterFenceBy(9)).isTrue();
        assertThat(retriesAfterFenceBy(1)).isTrue();

        assertThat(attempt()).isEmpty();
    }
}
