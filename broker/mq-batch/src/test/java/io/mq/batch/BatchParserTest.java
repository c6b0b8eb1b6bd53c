package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchParserTest {

    private static final int FRAME_BYTES = 5;

    private final RecordBatch batch = RecordBatch.of(List.of(Records.record("key", "abc"), Records.record("de")));

    @Test
    void batchInStoredLayoutIsParsedUnchanged() throws IOException {
        batch.stampProducer(1234567890123L, 7, 99);
        RecordBatch parsed = parse(message(batch));
        assertThat(parsed.bytes()).isEqualTo(batch.bytes());
    }

    @Test
    void producerCannotSetTheBoundOfCreateTimes() throws IOException {
        RecordBatch parsed = parse(message(batch.declareCreateTimes(5_000_000, true)));
        parsed.stampAppendTime(1_000);

        assertThat(parsed.latestTimeMillis()).isEqualTo(1_000);
    }

    @Test
    void acceptsReorderedAndUnknownFields() throws IOException {
        byte[] stored = message(batch);
        ByteArrayOutputStream other = new ByteArrayOutputStream();
        // The records (field 15) come first, with a one-byte length.
        int region = batch.sizeInBytes() - RecordBatch.HEADER_BYTES;
        other.write(0x7A);
        other.write(region);
        other.write(stored, RecordBatch.HEADER_BYTES - FRAME_BYTES, region);
        // Unknown fields of every wire type follow: 20 varint, 21 string, 22 fixed32, 23 fixed64.
        other.writeBytes(bytes(0xA0, 1, 0x96, 1, 0xAA, 1, 2, 'h', 'i', 0xB5, 1, 1, 2, 3, 4));
        other.writeBytes(bytes(0xB9, 1, 1, 2, 3, 4, 5, 6, 7, 8));
        // The numeric fields follow in reverse order. Each takes 5 or 9 bytes of the stored header.
        int[] at = {72, 67, 62, 53, 48, 43, 38, 33, 10};
        int[] size = {5, 5, 5, 9, 5, 5, 5, 5, 5};
        for (int i = 0; i < at.length; i++) {
            other.write(stored, at[i] - FRAME_BYTES, size[i]);
        }
        RecordBatch parsed = parse(other.toByteArray());
        parsed.requireValid(1 << 20, 1 << 20);
        assertThat(parsed.bytes()).isEqualTo(batch.bytes());
    }

    @Test
    void batchDeclaresNoTtlOnlyIfNoRecordHasTtl() throws IOException {
        BatchBuilder builder = new BatchBuilder(Compression.LZ4);
        builder.add(Records.record("key", "brief", new Record.Header(Record.TTL_HEADER, "1")));
        builder.add(Records.record("lasting"));
        assertThat(parse(message(builder.build())).declaresNoTtl()).isFalse();

        builder.add(Records.record("lasting"));
        assertThat(parse(message(builder.build())).declaresNoTtl()).isTrue();
    }

    @Test
    void emptyMessageIsAnInvalidBatch() throws IOException {
        RecordBatch parsed = parse(new byte[0]);
        assertThatThrownBy(() -> parsed.requireValid(10, 10)).hasMessageContaining("magic");
    }

    @Test
    void rejectsOversizedLengthBeforeAllocating() {
        assertThatThrownBy(() -> parse(bytes(0x7A, 0xFF, 0xFF, 0xFF, 0xFF, 0x07)))
                .isInstanceOf(InvalidBatchException.class)
                .hasMessageContaining("2147483647");
        assertThatThrownBy(() -> parse(bytes(0x7A, 0xFF, 0xFF, 0xFF, 0xFF, 0x0F)))
                .isInstanceOf(InvalidBatchException.class);
    }

    @Test
    void truncatedStreamThrowsEofException() {
        assertThatThrownBy(() -> BatchParser.parse(new ProtoInput(new ByteArrayInputStream(bytes(0x7A, 5, 1, 2)), 20)))
                .isInstanceOf(EOFException.class);
    }

    @Test
    void randomBytesParseOrThrowInvalidBatchException() {
        Seeds.forEach(5000, random -> {
            byte[] noise = Records.noise(random, 100).array();
            try {
                assertThat(parse(noise).sizeInBytes()).isLessThan(300);
            } catch (InvalidBatchException e) {
                assertThat(e).hasMessageContaining("protobuf");
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void compressedBatchMayHaveAnyPriorityUnlessItsProducerDeclaresNone() throws IOException {
        BatchBuilder builder = new BatchBuilder(Compression.LZ4);
        builder.add(Records.record("plain"));
        assertThat(parse(message(builder.build())).priorityMax()).isEqualTo(Priority.DEFAULT);

        builder.add(Records.record("k", "urgent", new Record.Header(Priority.HEADER, "7")));
        assertThat(parse(message(builder.build())).priorityMax()).isEqualTo(Priority.MAX);
    }

    private static RecordBatch parse(byte[] message) throws IOException {
        return BatchParser.parse(new ProtoInput(new ByteArrayInputStream(message), message.length));
    }

    /** Returns the batch's bytes without the tag and length that embed it in another message. */
    private static byte[] message(RecordBatch batch) {
        ByteBuffer bytes = batch.bytes();
        byte[] message = new byte[bytes.remaining() - FRAME_BYTES];
        bytes.position(FRAME_BYTES).get(message);
        return message;
    }

    private static byte[] bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return bytes;
    }
}
