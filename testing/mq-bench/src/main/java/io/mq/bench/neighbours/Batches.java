package io.mq.bench.neighbours;

import com.google.protobuf.ByteString;
import io.mq.bench.wire.SingleMessage;
import io.mq.proto.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Builds wire-format batches, both valid ones and malformed ones that the server must reject. */
final class Batches {

    private Batches() {}

    /** Creates a valid batch with one message of the given size. */
    static RecordBatch valid(int bytes) {
        return SingleMessage.batch(ByteString.copyFrom(new byte[bytes]));
    }

    private static RecordBatch withChecksum(RecordBatch.Builder batch) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(3 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(batch.getCount())
                .putInt(batch.getAttributes())
                .putInt(batch.getUncompressedSize())
                .flip());
        crc.update(batch.getRecords().asReadOnlyByteBuffer());
        return batch.setRecordsCrc((int) crc.getValue()).build();
    }

    /**
     * Returns one batch for each kind of corruption. The first batch has a wrong checksum. The others have a correct
     * checksum, but are invalid in another way.
     */
    static List<RecordBatch> damaged(int bytes) {
        RecordBatch valid = valid(bytes);
        return List.of(
                valid.toBuilder().setRecordsCrc(valid.getRecordsCrc() ^ 1).build(),
                changed(valid, batch -> batch.setMagic(batch.getMagic() + (1 << 24))),
                changed(valid, batch -> batch.setCount(2)),
                changed(valid, batch -> batch.setCount(-1)),
                changed(valid, batch -> batch.setAttributes(7)),
                changed(valid, batch -> batch.setAttributes(1).setUncompressedSize(Integer.MAX_VALUE)),
                changed(valid, batch -> batch.setRecords(batch.getRecords().substring(1))));
    }

    private static RecordBatch changed(RecordBatch valid, Consumer<RecordBatch.Builder> change) {
        RecordBatch.Builder changed = valid.toBuilder();
        change.accept(changed);
        return withChecksum(changed);
    }
}
