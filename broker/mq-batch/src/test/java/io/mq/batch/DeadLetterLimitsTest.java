package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record.Header;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeadLetterLimitsTest {

    private static final Header REASON = new Header("mq.dead.reason", "€".repeat(1000));

    private static void validate(int bytesMax, int payloadBytes, int headers, Header last) {
        Record record = new Record(
                        Optional.empty(),
                        ByteBuffer.allocate(payloadBytes),
                        Collections.nCopies(headers, new Header("a", "b")))
                .with(List.of(last));
        RecordBatch.of(List.of(record, record)).requireValid(bytesMax, Integer.MAX_VALUE);
    }

    @Test
    void deadLetterOfTheLargestMessageIsAccepted() {
        // The payload's tag and length take three bytes.
        validate(3003, 1000, 1000, REASON);

        assertThatThrownBy(() -> validate(3003, 1001, 1000, REASON)).hasMessageContaining("at most 3003");
    }

    @Test
    void deadLetterOfAMessageWithTheMostHeadersIsAccepted() {
        validate(1 << 20, 0, RecordCodec.HEADERS_MAX, REASON);
    }

    @Test
    void exemptionIsBounded() {
        assertThatThrownBy(() -> validate(1000, 0, 0, new Header(REASON.name(), "x".repeat(40_000))))
                .hasMessageContaining("at most 1000");
    }
}
