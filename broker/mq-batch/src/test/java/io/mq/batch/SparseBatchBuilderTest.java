package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SparseBatchBuilderTest {

    private final RecordBatch original = Records.stamped(10, 1234, Records.record("a"), Records.record("b"));
    private final ByteBuffer record = original.records().get(0);

    private static NavigableMap<Long, ByteBuffer> contentOf(RecordBatch batch) {
        assertThat(batch.damage()).isEmpty();
        EncodedRecords records = batch.recordsWithOffsets();
        NavigableMap<Long, ByteBuffer> content = new TreeMap<>();
        for (int index = 0; index < records.size(); index++) {
            content.put(records.offsetAt(index), records.get(index));
        }
        return content;
    }

    @Test
    void survivorsKeepTheirOffsetsTimesAndCodec() {
        Seeds.forEach(200, random -> {
            BatchBuilder all = new BatchBuilder(List.of(Compression.values()).get(random.nextInt(3)));
            boolean isTiny = random.nextBoolean();
            for (int i = random.nextInt(200); i >= 0; i--) {
                all.add(isTiny ? Records.record("") : Records.any(random));
            }
            RecordBatch whole = all.build().declareCreateTimes(random.nextInt(1 << 30), true);
            whole.stampProducer(1, 2, 3);
            whole.stampAppendTime(1 << 29);
            whole.stamp(1L << 40);
            long base = whole.baseOffset() - (random.nextBoolean() ? 0 : SparseBatchBuilder.SPAN_MAX - whole.count());
            NavigableMap<Long, ByteBuffer> survivors = contentOf(whole);
            int tenths = random.nextInt(11);
            survivors.keySet().removeIf(offset -> random.nextInt(10) < tenths);
            SparseBatchBuilder builder = new SparseBatchBuilder(whole, base);
            survivors.forEach(builder::add);

            RecordBatch rebuilt = builder.build(whole.nextOffset());

            assertThat(contentOf(rebuilt)).isEqualTo(survivors);
            assertThat(rebuilt.baseOffset()).isEqualTo(base);
            assertThat(rebuilt.nextOffset()).isEqualTo(whole.nextOffset());
            assertThat(rebuilt.isSparse()).isEqualTo(survivors.size() < rebuilt.count());
            assertThat(rebuilt.isEmpty()).isEqualTo(survivors.isEmpty());
            assertThat(rebuilt.appendTimeMillis()).isEqualTo(whole.appendTimeMillis());
            assertThat(rebuilt.latestTimeMillis()).isEqualTo(whole.latestTimeMillis());
            assertThat(rebuilt.producerId()).isZero();
            assertThat(rebuilt.compression()).isEqualTo(survivors.isEmpty() ? Compression.NONE : whole.compression());
            EncodedRecords records = rebuilt.recordsWithOffsets();
            for (long offset = whole.baseOffset() - 2; offset < whole.nextOffset() + 2; offset++) {
                assertThat(records.indexAtOrAfter(offset))
                        .isEqualTo(survivors.headMap(offset).size());
            }
            long from = random.nextLong(whole.baseOffset(), whole.nextOffset());
            long to = random.nextLong(from, whole.nextOffset()) + 1;
            assertThat(contentOf(SparseBatchBuilder.partOf(rebuilt, records, from, to, Compression.NONE)))
                    .isEqualTo(survivors.subMap(from, to));
        });
    }

    @Test
    void sparseBatchCanNeitherBePublishedNorReadWithoutOffsets() {
        SparseBatchBuilder builder = new SparseBatchBuilder(original, 10);
        builder.add(11, record);
        RecordBatch sparse = builder.build(12);

        assertThatIllegalStateException().isThrownBy(sparse::records);
        assertThatExceptionOfType(InvalidBatchException.class)
                .isThrownBy(() -> sparse.requireValid(1000, 1000))
                .withMessageContaining("attributes");
    }

    @Test
    void offsetsMustIncreaseAndFitTheSpan() {
        SparseBatchBuilder builder = new SparseBatchBuilder(original, 10);
        builder.add(11, record);

        for (long offset : List.of(11L, 10L + SparseBatchBuilder.SPAN_MAX)) {
            assertThatIllegalArgumentException().isThrownBy(() -> builder.add(offset, record));
        }
        for (long next : List.of(11L, 11L + SparseBatchBuilder.SPAN_MAX)) {
            assertThatIllegalArgumentException().isThrownBy(() -> builder.build(next));
        }
    }

    @Test
    void recordsBeyondTheSpanAndUnfinishedGapsAreMalformed() {
        for (byte[] region : List.of(new byte[] {0x10, 2, 0x0A, 0}, new byte[] {0x10, 1}, new byte[] {0x10, -1})) {
            assertThatExceptionOfType(InvalidBatchException.class)
                    .isThrownBy(() -> new EncodedRecords(ByteBuffer.wrap(region), 0, 2, true));
        }
    }
}
