package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record.Header;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordCodecTest {

    private static ByteBuffer encoded(Record record) {
        ByteBuffer bytes = ByteBuffer.allocate(RecordCodec.sizeOf(record));
        RecordCodec.encode(record, bytes);
        assertThat(bytes.hasRemaining()).as("sizeOf overestimated the size").isFalse();
        return bytes.flip();
    }

    private static Record roundTrip(Record record) {
        return RecordCodec.decode(encoded(record));
    }

    private static ByteBuffer bytes(int... values) {
        ByteBuffer buffer = ByteBuffer.allocate(values.length);
        for (int value : values) {
            buffer.put((byte) value);
        }
        return buffer.flip();
    }

    @Test
    void keyPayloadAndHeadersRoundTrip() {
        Record record =
                Records.record("key", "payload", new Header("a", "1"), new Header("a", "2"), new Header("", ""));
        assertThat(roundTrip(record)).isEqualTo(record);
    }

    private static Record withManyHeaders() {
        return Records.record(
                "key",
                "payload",
                IntStream.range(0, 2000)
                        .mapToObj(i -> new Header("ä" + i % 1500, i % 7 == 0 ? "" : "€" + i))
                        .toArray(Header[]::new));
    }

    @Test
    void lazilyDecodedHeadersEqualTheOriginals() {
        Record record = withManyHeaders();
        Record compact = RecordCodec.decodeCompactly(encoded(record));

        assertThat(((EncodedHeaders) compact.headers()).copy()).isEqualTo(record.headers());
        assertThat(compact).isEqualTo(record);
        assertThat(compact.heapBytes()).isEqualTo(record.heapBytes());
        assertThat(compact.lastHeaderValue("ä1")).isEqualTo("€1501");
        assertThat(compact.lastHeaderValue("ä")).isNull();
        assertThat(encoded(compact)).isEqualTo(encoded(record));
    }

    @Test
    void encodedHeadersMayLackNameAndValue() {
        int[] emptyEntries =
                IntStream.range(0, 4000).map(i -> i % 2 == 0 ? 0x1A : 0).toArray();
        EncodedHeaders headers = (EncodedHeaders)
                RecordCodec.decodeCompactly(bytes(emptyEntries)).headers();

        assertThat(headers.copy()).hasSize(2000).containsOnly(new Header("", ""));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 5, 12, 13, 20})
    void detectsInvalidUtf8AnywhereInHeaderValue(int fromEnd) {
        ByteBuffer bytes = encoded(new Record(Optional.empty(), bytes(), List.of(new Header("h", "v".repeat(20)))));
        bytes.put(bytes.limit() - fromEnd, (byte) 0xFF);

        assertThatThrownBy(() -> RecordCodec.requireReadable(bytes)).hasMessageContaining("not UTF-8");
    }

    @Test
    void encodedHeadersCanBeReplacedAndRemoved() {
        Record record = withManyHeaders();
        Record compact = RecordCodec.decodeCompactly(encoded(record));
        List<Header> more = List.of(new Header("ä3", "replaced"), new Header("new", "added"));

        assertThat(compact.with(more)).isEqualTo(record.with(more));
        assertThat(compact.without(header -> header.value().isEmpty()).headers())
                .isInstanceOf(EncodedHeaders.class)
                .isEqualTo(record.without(header -> header.value().isEmpty()).headers());
    }

    @Test
    void everyDecoderKeepsTheExtendedFields() {
        RecordReader reader = new RecordReader();
        Seeds.forEach(1000, random -> {
            Record record = ExtendedRecords.any(random);
            ByteBuffer bytes = encoded(record);
            Record lazy = RecordCodec.decodeLazily(bytes);

            assertThat(RecordCodec.decode(bytes)).isEqualTo(record);
            assertThat(lazy).isEqualTo(record);
            assertThat(lazy.sizeInBytes()).isEqualTo(record.sizeInBytes());
            assertThat(lazy.lastHeaderValue("h1")).isEqualTo(record.lastHeaderValue("h1"));
            assertThat(lazy.needsHeaderList()).isEqualTo(record.needsHeaderList());
            assertThat(RecordCodec.key(bytes)).isEqualTo(record.key());
            assertThat(new RecordReader().read(bytes).isTombstone()).isEqualTo(record.isTombstone());
            assertThat(RecordCodec.createTimeMillis(bytes))
                    .isEqualTo(record.createTimeMillis().orElse(-1));
            assertThat(record.headers())
                    .hasSize(reader.read(bytes.asReadOnlyBuffer()).headerCount());
        });
    }

    @Test
    void extendedFieldsHaveTheirDocumentedTags() {
        Record record = Record.tombstone(bytes('K'))
                .withCreateTime(300)
                .withHeaders(List.of(Header.of("b", bytes(0xFF)), Header.of("t", bytes('v')), Header.of("n", null)));

        assertThat(HexFormat.of().formatHex(Records.content(encoded(record))))
                .isEqualTo(
                        "1200" + "6a060a01621201ff" + "1a060a0174120176" + "6a030a016e" + "32014b" + "58ac02" + "6001");
        assertThat(record.sizeInBytes()).isEqualTo(1 + 2 + 2 + 1);
    }

    @Test
    void headerListIsRefusedInABatchInsteadOfBeingLost() {
        assertThatThrownBy(() -> RecordCodec.requirePublishable(bytes(0x72, 0), new BoundsCollector()))
                .hasMessageContaining("use headers and raw_headers");
    }

    /** Otherwise a cleaner would delete a key whose value every reader sees. */
    @Test
    void nullFlagBesideAPayloadIsIgnored() {
        ByteBuffer both = bytes(0x12, 1, 'a', 0x60, 1);

        assertThat(new RecordReader().read(both).isTombstone()).isFalse();
        assertThat(RecordCodec.decode(both)).isEqualTo(Records.record("a"));
    }

    @Test
    void emptyKeyDiffersFromNoKey() {
        assertThat(roundTrip(Records.record("", "x")).key())
                .hasValueSatisfying(key -> assertThat(key.remaining()).isZero());
        assertThat(roundTrip(Records.record("x")).key()).isEmpty();
    }

    @Test
    void emptyPayloadRoundTrips() {
        assertThat(roundTrip(Records.record("")).payload().remaining()).isZero();
    }

    @Test
    void encodingTwiceGivesTheSameBytes() {
        Record record = Records.record("key", "payload", new Header("a", "1"));
        assertThat(encoded(record)).isEqualTo(encoded(record));
    }

    /** {@code protoc --decode} of these bytes with mq.proto gives payload "Hi", headers {"k": "v"}, key "K". */
    @Test
    void encodingMatchesProtobuf() {
        ByteBuffer expected = bytes(0x12, 2, 'H', 'i', 0x1A, 6, 0x0A, 1, 'k', 0x12, 1, 'v', 0x32, 1, 'K');
        assertThat(encoded(Records.record("K", "Hi", new Header("k", "v")))).isEqualTo(expected);
    }

    @Test
    void randomRecordsRoundTripWithUtf8Headers() {
        Seeds.forEach(2000, random -> {
            Record record = Records.any(random);
            Record found = roundTrip(record);
            assertThat(found.key()).isEqualTo(record.key());
            assertThat(found.payload()).isEqualTo(record.payload());
            assertThat(found.headers())
                    .isEqualTo(record.headers().stream()
                            .map(header -> new Header(asUtf8(header.name()), asUtf8(header.value())))
                            .toList());
        });
    }

    private static String asUtf8(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    @Test
    void headerSizeCountsUtf8Bytes() {
        Seeds.forEach(2000, random -> {
            String name = Records.text(random, 10);
            String value = Records.text(random, 10);
            int expected = name.getBytes(StandardCharsets.UTF_8).length + value.getBytes(StandardCharsets.UTF_8).length;
            assertThat(RecordCodec.headersSize(List.of(new Header(name, value))))
                    .isEqualTo(expected);
        });
    }

    @Test
    void sizeCountsKeyPayloadAndHeaders() {
        Record record = Records.record("key", "payload", new Header("ä", "€"));
        assertThat(record.sizeInBytes()).isEqualTo(3 + 7 + 2 + 3);
        assertThat(record.headerBytes()).isEqualTo(5);
    }

    @Test
    void skipsUnknownFieldsOfEveryWireType() {
        ByteBuffer withUnknown = ByteBuffer.allocate(100)
                .put(bytes(0x40, 0x96, 0x01)) // field 8, varint
                .put(bytes(0x49, 1, 2, 3, 4, 5, 6, 7, 8)) // field 9, 8 bytes
                .put(bytes(0x52, 3, 'a', 'b', 'c')) // field 10, length-delimited
                .put(bytes(0x5D, 1, 2, 3, 4)) // field 11, 4 bytes
                .put(encoded(Records.record("K", "Hi")))
                .flip();
        assertThat(RecordCodec.decode(withUnknown)).isEqualTo(Records.record("K", "Hi"));
    }

    @Test
    void lastOccurrenceOfDuplicateFieldWins() {
        ByteBuffer twice = bytes(0x12, 1, 'a', 0x12, 1, 'b', 0x32, 1, 'x', 0x32, 1, 'y');
        assertThat(RecordCodec.decode(twice)).isEqualTo(Records.record("y", "b"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "12 02 61", // a length past the end
                "12", // a tag without a length
                "12 FF FF FF FF 0F", // a length of 32 bits
                "12 FF FF FF FF FF FF FF FF FF 01", // a length of 64 bits
                "00", // field 0
                "13", // a protobuf group
                "17", // an invalid wire type
                "49 01 02", // a truncated fixed64
                "5D 01", // a truncated fixed32
                "40 FF FF", // an unterminated varint
                "1A 03 0A 05 61", // a header's name past the header's end
                "FF FF FF FF FF 0F" // a tag of more than 31 bits
            })
    void rejectsMalformedRecord(String hex) {
        ByteBuffer source = bytes(List.of(hex.split(" ")).stream()
                .mapToInt(digits -> Integer.parseInt(digits, 16))
                .toArray());
        assertThatThrownBy(() -> RecordCodec.decode(source))
                .isInstanceOf(InvalidBatchException.class)
                .hasMessageContaining("mq.Record");
    }

    @Test
    void payloadFastPathMatchesFullDecode() {
        Seeds.forEach(2000, random -> {
            ByteBuffer bytes = encoded(Records.any(random));
            assertThat(RecordCodec.payload(bytes))
                    .isEqualTo(RecordCodec.decode(bytes).payload());
        });
        // If a field occurs twice, the last value wins.
        ByteBuffer twice = bytes(0x12, 1, 'a', 0x12, 2, 'b', 'c');
        assertThat(RecordCodec.payload(twice)).isEqualTo(Records.bytes("bc"));
        assertThat(RecordCodec.payload(ByteBuffer.allocate(0)).hasRemaining()).isFalse();
    }

    @Test
    void randomBytesDecodeOrThrowInvalidBatchException() {
        Seeds.forEach(5000, random -> decodeOrRefuse(Records.noise(random, 64)));
    }

    @Test
    void corruptRecordDecodesOrThrowsInvalidBatchException() {
        Seeds.forEach(5000, random -> {
            ByteBuffer bytes = encoded(random.nextBoolean() ? Records.any(random) : ExtendedRecords.any(random));
            damage(bytes, random);
            decodeOrRefuse(bytes);
        });
    }

    private static void damage(ByteBuffer bytes, RandomGenerator random) {
        for (int i = 1 + random.nextInt(4); i > 0 && bytes.hasRemaining(); i--) {
            bytes.put(random.nextInt(bytes.limit()), (byte) random.nextInt());
        }
    }

    private static void decodeOrRefuse(ByteBuffer bytes) {
        try {
            Record record = RecordCodec.decode(bytes);
            assertThat(record.sizeInBytes())
                    .as("size decoded from %d bytes", bytes.limit())
                    .isLessThanOrEqualTo(3 * bytes.limit());
        } catch (InvalidBatchException e) {
            assertThat(e).hasMessageContaining("mq.Record");
        }
    }

    @Test
    void decodedBytesAreSharedAndNotCopied() {
        ByteBuffer source = encoded(new Record(Optional.empty(), Records.bytes("abc"), List.of()));
        Record record = RecordCodec.decode(source);
        source.put(source.limit() - 1, (byte) 'X');
        assertThat(record.payload()).isEqualTo(Records.bytes("abX"));
    }
}
