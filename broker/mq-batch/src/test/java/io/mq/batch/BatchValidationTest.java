package io.mq.batch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the validation of uncompressed batches from producers. */
class BatchValidationTest {

    private static final int MIB = 1 << 20;

    private final RecordBatch batch = RecordBatch.of(List.of(Records.record("abc"), Records.record("de")));

    @Test
    void rejectsWrongRecordCount() {
        for (int count : new int[] {0, 1, 3, -1, Integer.MAX_VALUE}) {
            assertRefused(with(count, Compression.NONE, batch.uncompressedSize()), "count");
        }
    }

    @Test
    void rejectsWrongUncompressedSize() {
        for (int size : new int[] {0, 1, batch.uncompressedSize() + 1, -1, Integer.MAX_VALUE}) {
            assertRefused(with(2, Compression.NONE, size), "uncompressed_size");
        }
    }

    @Test
    void rejectsChangeToChecksummedBytes() {
        for (int at : new int[] {39, 44, 49, 73, RecordBatch.HEADER_BYTES, batch.sizeInBytes() - 1}) {
            ByteBuffer bytes = copy();
            bytes.put(at, (byte) (bytes.get(at) ^ 1));
            assertThatThrownBy(() -> RecordBatch.wrap(bytes).requireValid(MIB, MIB))
                    .isInstanceOf(InvalidBatchException.class);
        }
    }

    @Test
    void unknownCodecIsRefused() {
        ByteBuffer bytes = copy();
        bytes.putInt(44, 3);
        assertRefused(RecordBatch.wrap(bytes), "codec");
        bytes.putInt(44, 8);
        assertRefused(RecordBatch.wrap(bytes), "codec");
    }

    @Test
    void rejectsWrongMagicNumber() {
        ByteBuffer bytes = copy();
        bytes.putInt(11, 0x02424D51);
        assertRefused(RecordBatch.wrap(bytes), "magic");
    }

    @Test
    void rejectsRecordAboveSizeLimit() {
        assertThatThrownBy(() -> batch.requireValid(4, MIB))
                .isInstanceOf(InvalidBatchException.class)
                .hasMessageContaining("record 0 has 5 bytes, at most 4");
    }

    private byte[] copyOfBytes() {
        byte[] bytes = new byte[batch.sizeInBytes()];
        copy().get(0, bytes);
        return bytes;
    }

    @Test
    void rejectsRecordLengthPastEndOfBatch() {
        byte[] bytes = copyOfBytes();
        bytes[RecordBatch.HEADER_BYTES + 1] = 100;
        assertRefused(
                RecordBatch.withHeader(bytes, 2, Compression.NONE, batch.uncompressedSize()),
                "past the end of the records");
    }

    @Test
    void rejectsWrongRecordTag() {
        byte[] bytes = copyOfBytes();
        bytes[RecordBatch.HEADER_BYTES] = 0x12;
        assertRefused(RecordBatch.withHeader(bytes, 2, Compression.NONE, batch.uncompressedSize()), "tag");
    }

    private RecordBatch with(int count, Compression compression, int size) {
        return RecordBatch.withHeader(copy().array(), count, compression, size);
    }

    @Test
    void rejectsRecordWithTooManyHeaders() {
        Record record = new Record(
                Optional.empty(),
                Records.bytes(""),
                Collections.nCopies(RecordCodec.HEADERS_MAX + 1, new Record.Header("", "")));

        assertThatThrownBy(() -> RecordBatch.of(List.of(record)).requireValid(1 << 20, 1 << 20))
                .hasMessage("records: record 0: it has 100001 headers, at most 100000 are allowed");
    }

    private static void assertRefused(RecordBatch wrong, String what) {
        assertThatThrownBy(() -> wrong.requireValid(MIB, MIB))
                .isInstanceOf(InvalidBatchException.class)
                .hasMessageContaining(what);
    }

    private ByteBuffer copy() {
        ByteBuffer copy = ByteBuffer.allocate(batch.sizeInBytes()).order(ByteOrder.LITTLE_ENDIAN);
        return copy.put(batch.bytes()).flip();
    }
}
