package io.mq.bench.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class TallyTest {

    private final Messages messages = Messages.of(10);
    private final Tally tally = new Tally(2, number -> number != 7);

    @Test
    void countsTextAndBytes() {
        assertThat(tally.add(messages.text(3))).isEqualTo(3);
        assertThat(tally.missing()).isOne();
        assertThat(tally.add(ByteBuffer.wrap(messages.payload(0)))).isZero();
        assertThat(tally.missing()).isZero();
    }

    @Test
    void refusesRepeatedUnwantedAndSurplusMessages() {
        tally.add(messages.text(3));
        assertThatIllegalStateException().isThrownBy(() -> tally.add(messages.text(3)));
        assertThatIllegalStateException().isThrownBy(() -> tally.add(messages.text(7)));
        tally.add(messages.text(4));
        assertThatIllegalStateException().isThrownBy(() -> tally.add(messages.text(5)));
    }
}
