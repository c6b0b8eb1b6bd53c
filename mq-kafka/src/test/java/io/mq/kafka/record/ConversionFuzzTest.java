package io.mq.kafka.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.mq.batch.EncodedRecords;
import io.mq.batch.ExtendedRecords;
import io.mq.batch.InvalidBatchException;
import io.mq.batch.Priority;
import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.batch.RecordCursor;
import io.mq.batch.Records;
import io.mq.batch.ReferenceReader;
import io.mq.batch.RegionBuffers;
import io.mq.batch.Seeds;
import io.mq.batch.SparseBatchBuilder;
import io.mq.core.message.topic.CleanupPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.Test;

/** Compares both converters with slow references, on valid and on damaged records: equal bytes or an equal refusal. */
class ConversionFuzzTest {

    private static final int BYTES_MAX = 8 << 20;
    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
    private static final long NOW = 1_700_000_000_000L;

    private static final List<String> NAMES = List.of(
            "",
            "a",
            "größe",
            "n".repeat(130),
            "mq.ttx",
            Record.TTL_HEADER,
            Record.EXPIRES_HEADER,
            Priority.HEADER,
            Priority.HEADER);

    private static final List<TopicConfig> CONFIGS = List.of(
            TopicConfig.DEFAULTS.with(TopicSetting.CLEANUP_POLICY, CleanupPolicy.COMPACT),
            TopicConfig.DEFAULTS.with(TopicSetting.MESSAGE_BYTES_MAX, 1_024),
            DataRequests.setting("message.timestamp.type", "LogAppendTime"),
            DataRequests.setting("message.timestamp.before.max.ms", "90"),
            DataRequests.setting("message.timestamp.after.max.ms", "90"),
            DataRequests.setting("compression.type", "lz4"));

    /** Extreme varints, and protobuf fields that mq does not write. */
    private static final List<byte[]> INSERTIONS = Stream.of(
                    "feffffff0f",
                    "ffffffff0f",
                    "ffffffff07",
                    "ffffffffffffffffff01",
                    "58ffffffffffffffffff7f",
                    "1a00",
                    "6a00",
                    "1200",
                    "3200",
                    "6001",
                    "6000",
                    "7801",
                    "7d00000000",
                    "1a0578010a01ff")
            .map(HexFormat.of()::parseHex)
            .toList();

    private record Outcome(String kind, Object detail) {}

    private static <T> T oneOf(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static byte[] anyField(Random random) {
        return switch (random.nextInt(6)) {
            case 0 -> null;
            case 1 -> Integer.toString(random.nextInt(12)).getBytes(UTF_8);
            case 2 -> Records.text(random, 20).getBytes(UTF_8);
            case 3 -> new byte[random.nextInt(1 << random.nextInt(random.nextInt(50) == 0 ? 18 : 9))];
            default -> Records.content(Records.noise(random, 1 << random.nextInt(8)));
        };
    }

    private static SimpleRecord anyRecord(Random random) {
        long time = switch (random.nextInt(8)) {
            case 0 -> RecordCodec.NO_CREATE_TIME;
            case 1 -> random.nextLong() >>> random.nextInt(1, 64);
            default -> NOW + random.nextInt(-100, 100);
        };
        Header[] headers = Stream.generate(() -> new RecordHeader(oneOf(random, NAMES), anyField(random)))
                .limit(random.nextInt(random.nextInt(100) == 0 ? 140 : 4))
                .toArray(Header[]::new);
        return new SimpleRecord(time, anyField(random), anyField(random), headers);
    }

    private static ByteBuffer mutated(Random random, ByteBuffer original) {
        if (!original.hasRemaining()) {
            return original;
        }
        ByteBuffer in = original.slice();
        int at = random.nextInt(random.nextBoolean() ? in.limit() : Math.min(in.limit(), 8));
        ByteBuffer out = ByteBuffer.allocate(in.limit() + 16).put(in.slice(0, at));
        byte old = in.position(at).get();
        switch (random.nextInt(7)) {
            case 0 -> out.put((byte) random.nextInt());
            case 1 -> out.put((byte) (old ^ (1 << random.nextInt(8))));
            case 2 -> out.put((byte) (old + random.nextInt(-2, 3)));
            case 3 -> out.put(oneOf(random, INSERTIONS));
            case 4 -> out.put(oneOf(random, INSERTIONS)).put(old);
            case 5 -> {
                // Pads a varint, perhaps beyond its greatest length or with surplus bits.
                out.put((byte) (old | 0x80));
                for (int i = random.nextInt(10); i > 0; i--) {
                    out.put((byte) 0x80);
                }
                out.put((byte) (random.nextBoolean() ? 0 : 1 << random.nextInt(7)));
            }
            default -> in.position(random.nextBoolean() ? in.limit() : at + 1);
        }
        out.put(in).flip();
        return random.nextInt(4) == 0 ? mutated(random, out) : out;
    }

    /** Usually corrects the damaged record's length, so that the parser gets past it. */
    private static MemoryRecords withMutatedRecord(Random random, SimpleRecord[] records) {
        ByteBuffer in = MemoryRecords.withRecords(Compression.NONE, records).buffer();
        in.position(HEADER_BYTES);
        for (int i = random.nextInt(records.length); i > 0; i--) {
            Utils.readBytes(in, ByteUtils.readVarint(in));
        }
        ByteBuffer out = ByteBuffer.allocate(in.limit() + 1_000).put(in.slice(0, in.position()));
        if (random.nextInt(4) == 0) {
            out.put(mutated(random, in));
        } else {
            ByteBuffer body = mutated(random, Utils.readBytes(in, ByteUtils.readVarint(in)));
            ByteUtils.writeVarint(body.remaining(), out);
            out.put(body).put(in);
        }
        return DataRequests.edited(
                MemoryRecords.readableRecords(out.flip()),
                header -> header.putInt(Long.BYTES, header.limit() - Long.BYTES - Integer.BYTES));
    }

    private static Outcome outcome(Supplier<Optional<RecordBatch>> conversion) {
        try {
            return conversion
                    .get()
                    .map(batch -> new Outcome("stored", batch.bytes()))
                    .orElse(new Outcome("large batch", ""));
        } catch (RefusedRecordsException e) {
            return new Outcome("refused", List.of(e.error().toString(), e.indexes()));
        } catch (RecordTooLargeException e) {
            return new Outcome("large record", e.getMessage());
        } catch (InvalidRecordException e) {
            return new Outcome("malformed", "");
        }
    }

    private static String compareInward(MemoryRecords sent, TopicConfig config, int recordBytesMax, int batchBytesMax) {
        Topic topic = new Topic(1, "t", 1, config, 1 << 20, Instant.EPOCH);
        ProducedBatch batch = ProducedBatch.of(sent, (short) DataRequests.PRODUCE);

        Outcome actual =
                outcome(() -> InboundConverter.convert(batch, topic, recordBytesMax, batchBytesMax, NOW, false));

        assertThat(actual)
                .isEqualTo(outcome(() -> ReferenceInbound.convert(batch, topic, recordBytesMax, batchBytesMax, NOW)));
        if (actual.detail() instanceof ByteBuffer bytes) {
            // The broker skips this validation, so it must neither refuse the batch nor correct its header.
            RecordBatch validated = RecordBatch.wrap(ByteBuffer.wrap(Records.content(bytes)));
            validated.requireValid(BYTES_MAX, BYTES_MAX);
            validated.requireValidDecompressed(BYTES_MAX, new RegionBuffers());
            assertThat(validated.bytes()).isEqualTo(bytes);
        }
        return actual.kind();
    }

    /** Returns the offsets and records that Kafka's client reads from a batch. */
    private static List<?> fetched(RecordBatch stored) {
        OutboundConverter converter = new OutboundConverter(new FetchCodecs(Optional.empty(), false, true), false, 0);
        stored.stampAppendTime(NOW);
        if (stored.isForwardable()) {
            converter.forward(stored);
        } else {
            for (RecordCursor cursor = stored.recordsWithOffsets().cursorAt(0); cursor.next(); ) {
                converter.add(cursor, stored);
            }
        }
        return DataRequests.records(MemoryRecords.readableRecords(converter.finish(stored.count()))).stream()
                .map(record -> List.of(record.offset(), new SimpleRecord(record)))
                .toList();
    }

    @Test
    void verbatimBatchReadsLikeAConvertedOne() {
        Seeds.forEach(1_000, random -> {
            SimpleRecord[] records = {anyRecord(random), anyRecord(random)};
            MemoryRecords sent =
                    DataRequests.compressed(withMutatedRecord(random, records), CompressionType.ZSTD, Zstd::compress);
            ProducedBatch batch = ProducedBatch.of(sent, (short) DataRequests.PRODUCE);
            Topic topic = new Topic(1, "t", 1, oneOf(random, CONFIGS), 1 << 20, Instant.EPOCH);

            Outcome expected = outcome(() -> ReferenceInbound.convert(batch, topic, BYTES_MAX, BYTES_MAX, NOW));
            Outcome actual = outcome(() -> InboundConverter.convert(batch, topic, BYTES_MAX, BYTES_MAX, NOW, true));

            if (expected.detail() instanceof ByteBuffer converted && actual.detail() instanceof ByteBuffer verbatim) {
                assertThat(RecordBatch.wrap(verbatim).records())
                        .isEqualTo(RecordBatch.wrap(converted).records());
                assertThat(fetched(RecordBatch.wrap(verbatim))).isEqualTo(fetched(RecordBatch.wrap(converted)));
            } else {
                assertThat(actual).isEqualTo(expected);
            }
        });
    }

    private static int anyLimit(Random random) {
        return random.nextInt(8) == 0 ? random.nextInt(1, 1_000) : BYTES_MAX;
    }

    @Test
    void inward() {
        Set<String> kinds = new HashSet<>();
        Seeds.forEach(4_000, random -> {
            SimpleRecord[] records = Stream.generate(() -> anyRecord(random))
                    .limit(random.nextInt(1, 6))
                    .toArray(SimpleRecord[]::new);
            CompressionType codec =
                    random.nextInt(20) == 0 ? oneOf(random, List.of(CompressionType.values())) : CompressionType.NONE;
            MemoryRecords sent = random.nextInt(3) == 0
                    ? MemoryRecords.withIdempotentRecords(Compression.of(codec).build(), 7, (short) 1, 5, records)
                    : withMutatedRecord(random, records);
            TopicConfig config = random.nextBoolean() ? TopicConfig.DEFAULTS : oneOf(random, CONFIGS);

            kinds.add(compareInward(sent, config, anyLimit(random), anyLimit(random)));
        });
        if (Seeds.areMany()) {
            assertThat(kinds).containsOnly("stored", "refused", "malformed", "large record", "large batch");
        }
    }

    @Test
    void inwardBatchOutgrowsItsBufferSeveralTimes() {
        Header[] headers = Collections.nCopies(RecordCodec.HEADERS_MAX, new RecordHeader("", new byte[0]))
                .toArray(Header[]::new);
        SimpleRecord record = new SimpleRecord(NOW, (byte[]) null, null, headers);
        MemoryRecords sent = MemoryRecords.withRecords(Compression.NONE, record, record, record);

        assertThat(compareInward(sent, TopicConfig.DEFAULTS, BYTES_MAX, BYTES_MAX))
                .isEqualTo("stored");
    }

    private static SimpleRecord decode(ByteBuffer stored) {
        ReferenceReader reader = new ReferenceReader().read(stored);
        List<Header> headers = new ArrayList<>();
        while (reader.nextHeader()) {
            headers.add(new RecordHeader(reader.headerName(), reader.headerValue()));
        }
        long time = reader.createTimeMillis() < 0 ? NOW : reader.createTimeMillis();
        return new SimpleRecord(time, reader.key(), reader.payload(), headers.toArray(Header[]::new));
    }

    private static void compareOutward(RecordBatch batch, long fromOffset) {
        EncodedRecords records = batch.recordsWithOffsets();
        RecordCursor cursor = records.cursorAt(fromOffset);
        OutboundConverter converter = new OutboundConverter(new FetchCodecs(Optional.empty(), false, true), false, 0);
        MemoryRecordsBuilder expected = null;
        long nextOffset = 0;
        for (int i = records.indexAtOrAfter(fromOffset); i < records.size(); i++) {
            ByteBuffer stored = RecordCodec.withBoundedHeaders(records.get(i));
            long offset = records.offsetAt(i);
            assertThat(cursor.next()).isTrue();
            assertThat(cursor.encoded()).isEqualTo(stored);
            if (!RecordCodec.isRecord(stored)) {
                assertThatThrownBy(() -> converter.add(cursor, batch)).isInstanceOf(InvalidBatchException.class);
                continue;
            }
            if (expected == null) {
                expected = MemoryRecords.builder(
                        ByteBuffer.allocate(4_096), Compression.NONE, TimestampType.CREATE_TIME, offset);
            }
            expected.appendWithOffset(offset, decode(stored));
            converter.add(cursor, batch);
            nextOffset = offset + 1;
        }
        assertThat(cursor.next()).isFalse();
        if (expected != null) {
            assertThat(converter.sizeInBytes()).isEqualTo(expected.build().sizeInBytes());
            assertThat(converter.finish(nextOffset)).isEqualTo(expected.build().buffer());
        }
    }

    @Test
    void outwardFromAnyOffsetOfWholeAndSparseBatches() {
        RecordBatch original = Records.stamped(0, NOW, Records.record("a"));
        Seeds.forEach(1_000, random -> {
            SparseBatchBuilder builder = new SparseBatchBuilder(original, 0);
            int gapBound = oneOf(random, List.of(1, 2, 10_000));
            boolean isTiny = random.nextInt(4) == 0;
            long offset = 0;
            for (int i = random.nextInt(1, 12); i > 0; i--) {
                Record record = isTiny ? Records.record("tiny") : ExtendedRecords.any(random);
                ByteBuffer stored = RecordBatch.of(List.of(record)).records().get(0);
                offset += random.nextInt(gapBound);
                builder.add(offset++, random.nextBoolean() ? stored : mutated(random, stored));
            }

            compareOutward(builder.build(offset), random.nextBoolean() ? 0 : random.nextLong(offset + 1));
        });
    }

    @Test
    void outwardOmitsSurplusHeaders() {
        Record plain = Records.record("a");
        Record crowded =
                plain.withHeaders(Collections.nCopies(RecordCodec.HEADERS_MAX + 200, new Record.Header("", "")));

        compareOutward(Records.stamped(0, NOW, plain, crowded, plain), 0);
    }
}
