package io.mq.kafka.record;

import static io.mq.kafka.record.DataRequests.edited;
import static io.mq.kafka.record.DataRequests.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.KafkaCodec;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.RecordCursor;
import io.mq.batch.RegionBuffers;
import io.mq.batch.Seeds;
import io.mq.core.broker.kafka.FetchOutput;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

class ConversionTest {

    private static final Topic TOPIC = new Topic(1, "t", 1, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH);
    private static final int BYTES_MAX = 1 << 20;
    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

    private static Optional<RecordBatch> inward(MemoryRecords sent) {
        return InboundConverter.convert(ProducedBatch.of(sent, (short) 11), TOPIC, BYTES_MAX, BYTES_MAX, 0, false);
    }

    private static List<Record> outward(RecordBatch stored, CompressionType codec) {
        return records(MemoryRecords.readableRecords(encode(stored, codec)));
    }

    private static FetchCodecs always(CompressionType codec) {
        return new FetchCodecs(Optional.of(KafkaCodec.of(codec.id)), false, true);
    }

    private static ByteBuffer encode(RecordBatch stored, CompressionType codec) {
        stored.stampAppendTime(7);
        OutboundConverter converter = new OutboundConverter(always(codec), false, 100);
        for (RecordCursor record = stored.recordsWithOffsets().cursorAt(0); record.next(); ) {
            int bound = converter.sizeInBytes() + record.sizeInBytes() + FetchOutput.RECORD_OVERHEAD_BYTES;
            converter.add(record, stored);
            assertThat(converter.sizeInBytes()).isLessThanOrEqualTo(bound);
        }
        return converter.finish(stored.count());
    }

    private static byte[] bytesOrNull(Random random) {
        if (random.nextInt(4) == 0) {
            return null;
        }
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(9))];
        if (random.nextBoolean()) {
            random.nextBytes(bytes);
        }
        return bytes;
    }

    private static SimpleRecord[] anyRecords(Random random) {
        List<String> names = List.of("", "a", "a", "größe", "n".repeat(200));
        return Stream.generate(() -> new SimpleRecord(
                        random.nextLong(1L << random.nextInt(63)),
                        bytesOrNull(random),
                        bytesOrNull(random),
                        Stream.generate(() -> new RecordHeader(names.get(random.nextInt(5)), bytesOrNull(random)))
                                .limit(random.nextInt(5))
                                .toArray(Header[]::new)))
                .limit(random.nextInt(1, 20))
                .toArray(SimpleRecord[]::new);
    }

    private static MemoryRecords batch(CompressionType codec, SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.of(codec).build(), records);
    }

    @ParameterizedTest
    @EnumSource
    void everyFieldSurvivesBothConversions(CompressionType codec) {
        Seeds.forEach(40, random -> {
            SimpleRecord[] sent = anyRecords(random);

            RecordBatch stored = inward(batch(codec, sent)).orElseThrow();

            assertThat(outward(stored, codec)).map(SimpleRecord::new).containsExactly(sent);
            assertThat(stored.compression().name())
                    .isEqualTo(codec.name().replace("GZIP", "ZSTD").replace("SNAPPY", "LZ4"));
        });
    }

    @ParameterizedTest
    @EnumSource
    void mutatedBatchIsRefusedWithKafkasErrorOrReadableByAll(CompressionType codec) {
        Seeds.forEach(400, random -> {
            MemoryRecords mutated = edited(batch(codec, anyRecords(random)), bytes -> {
                for (int i = random.nextInt(1, 4); i > 0; i--) {
                    int reach = random.nextBoolean() ? bytes.limit() : Math.min(bytes.limit(), HEADER_BYTES + 30);
                    bytes.put(random.nextInt(reach), (byte) random.nextInt());
                }
            });
            try {
                inward(mutated).ifPresent(stored -> {
                    stored.requireValid(BYTES_MAX, BYTES_MAX);
                    stored.requireValidDecompressed(BYTES_MAX, new RegionBuffers());
                    assertThat(outward(stored, CompressionType.NONE)).hasSize(stored.count());
                });
            } catch (ApiException refusal) {
                assertThat(refusal).hasMessageMatching("(?s).+");
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void decompressionStopsAtTheLimit(CompressionType codec) {
        assertThat(inward(batch(codec, new SimpleRecord(new byte[BYTES_MAX + 1]))))
                .isEmpty();
    }

    private static MemoryRecords withSnappyBody(MemoryRecords plain, byte[] body) {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + body.length)
                .put(plain.buffer().limit(HEADER_BYTES))
                .put(body)
                .flip();
        return edited(
                MemoryRecords.readableRecords(bytes),
                header -> header.putInt(Long.BYTES, header.limit() - Long.BYTES - Integer.BYTES)
                        .put(DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET - 1, CompressionType.SNAPPY.id));
    }

    @Test
    void bareSnappyBlockIsReadUnlessItClaimsTooMuch() throws IOException {
        MemoryRecords plain = DataRequests.batch("a", "b");
        byte[] records = new byte[plain.sizeInBytes() - HEADER_BYTES];
        plain.buffer().get(HEADER_BYTES, records);
        byte[] claimingTwoGigabytes = {-16, -1, -1, -1, 7, 0, 0};

        assertThat(inward(withSnappyBody(plain, Snappy.compress(records))).map(RecordBatch::count))
                .contains(2);
        assertThat(inward(withSnappyBody(plain, Snappy.compress(new byte[BYTES_MAX + 1]))))
                .isEmpty();
        assertThatThrownBy(() -> inward(withSnappyBody(plain, claimingTwoGigabytes)))
                .isInstanceOf(InvalidRecordException.class);
    }

    @Test
    void headersAreCountedBeforeTheyAreParsed() {
        Header[] headers = new Header[RecordCodec.HEADERS_MAX + 1];
        Arrays.fill(headers, new RecordHeader("", null));
        MemoryRecords sent = batch(CompressionType.NONE, new SimpleRecord(1, (byte[]) null, null, headers));

        assertThatThrownBy(() -> inward(sent))
                .isInstanceOf(RecordTooLargeException.class)
                .hasMessageContaining("100000 headers");
    }

    @Test
    void encodingEqualsThatOfKafkasBuilder() {
        Seeds.forEach(40, random -> {
            MemoryRecords sent = batch(CompressionType.NONE, anyRecords(random));

            assertThat(encode(inward(sent).orElseThrow(), CompressionType.NONE)).isEqualTo(sent.buffer());
        });
    }

    @Test
    void gapWiderThanAnOffsetDeltaStartsAnotherBatch() {
        RecordBatch stored = inward(DataRequests.batch("a")).orElseThrow();
        OutboundConverter converter = new OutboundConverter(always(CompressionType.NONE), false, 1_000);
        long far = 5L + Integer.MAX_VALUE + 1;

        for (long offset : List.of(5L, far)) {
            stored.stamp(offset);
            RecordCursor record = stored.recordsWithOffsets().cursorAt(offset);
            record.next();
            converter.add(record, stored);
        }

        assertThat(records(MemoryRecords.readableRecords(converter.finish(2 * far + 10))))
                .extracting(Record::offset)
                .containsExactly(5L, far);
    }
}
