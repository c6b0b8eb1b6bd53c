package io.mq.client.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class FailureReasonsTest {

    @Test
    void rootCauseIsNamedOnce() {
        Exception wrapper = new Exception(new IOException("refused"));

        assertThat(FailureReasons.of(wrapper)).isEqualTo("java.lang.Exception: java.io.IOException: refused");
        assertThat(FailureReasons.of(new Exception("unpaid", wrapper)))
                .isEqualTo("java.lang.Exception: unpaid; caused by: java.io.IOException: refused");
    }

    @Test
    void longMessagesShareTheLimit() {
        assertThat(FailureReasons.of(new Exception("a".repeat(5000), new IOException("b".repeat(5000)))))
                .hasSize(FailureReasons.CHARS_MAX)
                .contains("a".repeat(400), "b".repeat(400));
    }

    @Test
    void cycleOfCausesEnds() {
        Exception first = new Exception("first");
        first.initCause(new Exception("second", first));

        assertThat(FailureReasons.of(first)).contains("first");
    }
}
