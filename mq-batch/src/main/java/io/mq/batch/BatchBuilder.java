package io.mq.batch;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * Gathers records for a batch. Used again after each {@link #build}, without giving its memory back.
 *
 * <p>Not thread-safe.
 */
public final class BatchBuilder {

    /** Space for the first few records. */
    private static final int INITIAL_BYTES = 4 << 10;

    private final Compression compression;

    /** Holds room for the header, then the region; the limit is its capacity. */
    private ByteBuffer buffer = allocate(INITIAL_BYTES);

    private int count;
    private boolean hasTtl;

    public BatchBuilder(Compression compression) {
        this.compression = compression;
        clear();
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** What a record adds to a batch, before compression. */
    public static int sizeOf(Record record) {
        int size = RecordCodec.sizeOf(record);
        return Math.addExact(1 + Varint.sizeOf(size), size);
    }

    /** The same for a record that is encoded. */
    public static int sizeOf(ByteBuffer encoded) {
        return 1 + Varint.sizeOf(encoded.remaining()) + encoded.remaining();
    }

    /**
     * Copies a run of a stored batch's records, without decoding them, into a batch with their offsets and time.
     *
     * @param first the number of the run's first record in {@code whole}
     */
    public static RecordBatch partOf(RecordBatch whole, int first, List<ByteBuffer> run, Compression compression) {
        int regionSize = run.stream().mapToInt(BatchBuilder::sizeOf).sum();
        ByteBuffer bytes = allocate(RecordBatch.HEADER_BYTES + regionSize).position(RecordBatch.HEADER_BYTES);
        for (ByteBuffer record : run) {
            bytes.put((byte) RecordsRegion.RECORD_TAG);
            Varint.put(bytes, record.remaining());
            bytes.put(record.duplicate());
        }
        RecordBatch part = RecordBatch.around(
                compression == Compression.NONE ? bytes.array() : compress(bytes, compression),
                run.size(),
                compression,
                regionSize);
        part.stampAppendTime(whole.appendTimeMillis());
        part.stamp(whole.baseOffset() + first, whole.leaderEpoch());
        return part;
    }

    /** Adds a record, whose content is copied. */
    public void add(Record record) {
        int size = RecordCodec.sizeOf(record);
        ensureRoom(1 + Varint.sizeOf(size) + size);
        encode(record, size, buffer);
        count++;
        hasTtl |= record.hasTtl();
    }

    /** Writes a record as an element of {@code mq.Records}. */
    static void encode(Record record, int size, ByteBuffer target) {
        target.put((byte) RecordsRegion.RECORD_TAG);
        Varint.put(target, size);
        RecordCodec.encode(record, target);
    }

    private void ensureRoom(int bytes) {
        int needed = Math.addExact(buffer.position(), bytes);
        if (needed > buffer.capacity()) {
            int capacity = (int) Math.min(RecordBatch.BYTES_MAX, Math.max(needed, 2L * buffer.capacity()));
            buffer = ByteBuffer.wrap(Arrays.copyOf(buffer.array(), capacity))
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .position(buffer.position());
        }
    }

    public int count() {
        return count;
    }

    /** The size that the batch would have without compression. */
    public int sizeInBytes() {
        return buffer.position();
    }

    /** Makes a batch of what was added, at least one record, and starts anew. */
    public RecordBatch build() {
        int regionSize = buffer.position() - RecordBatch.HEADER_BYTES;
        byte[] bytes = compression == Compression.NONE
                ? Arrays.copyOf(buffer.array(), buffer.position())
                : compress(buffer, compression);
        RecordBatch batch =
                RecordBatch.around(bytes, count, compression, regionSize).declaringNoTtl(!hasTtl);
        clear();
        return batch;
    }

    /** Both the source, up to its position, and the result have room for the header before the region. */
    private static byte[] compress(ByteBuffer source, Compression compression) {
        int regionSize = source.position() - RecordBatch.HEADER_BYTES;
        byte[] target = new byte[RecordBatch.HEADER_BYTES + compression.sizeMax(regionSize)];
        int size = compression.compress(
                source.array(), RecordBatch.HEADER_BYTES, regionSize, target, RecordBatch.HEADER_BYTES);
        return Arrays.copyOf(target, RecordBatch.HEADER_BYTES + size);
    }

    private void clear() {
        buffer.position(RecordBatch.HEADER_BYTES);
        count = 0;
        hasTtl = false;
    }
}
