package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncodedRecordsTest {

    /** The small sizes get a sparse index, and the large ones have lengths of two and three bytes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20, 300, 40_000})
    void findsEveryRecordWhetherOrNotItsLengthIsPadded(int bytesMax) {
        Random random = new Random(bytesMax);
        List<ByteBuffer> records = Stream.generate(() -> Records.noise(random, bytesMax))
                .limit(100)
                .toList();
        int start = 3;
        ByteBuffer region =
                ByteBuffer.allocate(records.size() * (bytesMax + 10)).position(start);
        for (ByteBuffer record : records) {
            Varint.put(region, RecordsRegion.RECORD_TAG);
            if (random.nextBoolean()) {
                Varint.put(region, record.remaining());
            } else {
                Varint.putPaddedLength(region, region.position(), record.remaining());
                region.position(region.position() + Varint.PADDED_LENGTH_BYTES);
            }
            region.put(record.duplicate());
        }

        assertThat(new EncodedRecords(region.flip().position(start), 0, records.size(), false))
                .containsExactlyElementsOf(records);
    }
}
