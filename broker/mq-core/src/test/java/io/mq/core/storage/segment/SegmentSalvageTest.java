package io.mq.core.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.storage.LogFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The segment has ten batches of one record, and a hole in place of batches 1 and 2. */
class SegmentSalvageTest {

    private static final Path FILE = LogSegment.logFile(LogFixture.DIRECTORY, 0);
    private static final int BATCH_BYTES = 128;

    private LogFixture fixture;
    private byte[] content;

    @BeforeEach
    void writeSegment() throws IOException {
        fixture = LogFixture.create().append(10);
        content = fixture.disk().content(FILE);
        Arrays.fill(content, BATCH_BYTES, 3 * BATCH_BYTES, (byte) 0);
    }

    private List<Long> salvage() throws IOException {
        fixture.disk().setContent(FILE, content);
        List<Long> offsets = new ArrayList<>();
        SegmentSalvage.scan(fixture.disk(), FILE, Long.MAX_VALUE, (batch, position) -> offsets.add(batch.baseOffset()));
        return offsets;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "zeros from the start of a header, 0, 200, 0",
        "noise from the middle of a header, 30, 200, 85",
        "noise from the records, 100, 200, 85",
        "a wrong magic number, 12, 13, 85"
    })
    void batchesBetweenTwoDamagedPlacesAreFound(String damage, int from, int to, byte filler) throws IOException {
        Arrays.fill(content, 6 * BATCH_BYTES + from, 6 * BATCH_BYTES + to, filler);

        assertThat(salvage())
                .as(damage)
                .startsWith(0L, 3L, 4L, 5L)
                .doesNotContain(6L)
                .endsWith(8L, 9L);
    }

    @Test
    void batchWithinAPayloadIsIgnored() throws IOException {
        // Batch 3 now looks like a part of the destroyed batch's payload, which continues with text.
        Arrays.fill(content, 4 * BATCH_BYTES, 6 * BATCH_BYTES, (byte) 'x');

        assertThat(salvage()).containsExactly(0L, 6L, 7L, 8L, 9L);
    }
}
