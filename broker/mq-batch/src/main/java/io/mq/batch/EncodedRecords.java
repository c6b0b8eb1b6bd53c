package io.mq.batch;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * A list view of the encoded records in a decompressed batch. A batch may have four million records, so the list keeps
 * only an index of record positions instead of an object per record. If the records are small, the index is sparse: it
 * has an entry for every n-th record, where n is a power of two.
 *
 * <p>Thread-safe.
 */
final class EncodedRecords extends AbstractList<ByteBuffer> implements RandomAccess {

    /**
     * Limits the index to one 4-byte entry per 64 bytes of record data, which is a sixteenth of the data's size. To
     * reach a record that has no entry, a lookup scans forward over fewer than 32 records.
     */
    private static final int BYTES_PER_INDEX_ENTRY = 64;

    private static final int TAG_BYTES = 1;

    private final ByteBuffer region;
    private final int count;

    /** Sets how sparse the index is. For example, with a shift of 2, only records 0, 4, 8, … are indexed. */
    private final int shift;

    private final int[] positions;

    /**
     * Indexes the records in {@code region}.
     *
     * @throws InvalidBatchException if the region does not contain exactly {@code count} records
     */
    EncodedRecords(ByteBuffer region, int count) {
        this.region = region;
        this.count = count;
        // The count comes from the producer and is not verified yet, so limit it before sizing the index.
        int possible = Math.max(0, Math.min(count, region.remaining() / RecordsRegion.RECORD_BYTES_MIN));
        this.shift = Integer.SIZE
                - Integer.numberOfLeadingZeros(possible / (region.remaining() / BYTES_PER_INDEX_ENTRY + 1));
        this.positions = new int[(possible >> shift) + 1];
        ByteBuffer in = region.duplicate();
        int found = 0;
        for (; in.hasRemaining(); found++) {
            if (found < possible && skippedFor(found) == 0) {
                positions[found >> shift] = in.position();
            }
            skip(in);
        }
        RecordsRegion.requireCount(count, found);
    }

    private int skippedFor(int number) {
        return number & ((1 << shift) - 1);
    }

    /** Advances the buffer past one record. */
    private static void skip(ByteBuffer in) {
        RecordsRegion.requireTag(in);
        int length = RecordCodec.length(in);
        in.position(in.position() + length);
    }

    @Override
    public ByteBuffer get(int number) {
        int position = positions[Objects.checkIndex(number, count) >> shift];
        int length = 0;
        // Each record is a tag, a varint length and the content. The constructor has validated them.
        for (int rest = skippedFor(number); rest >= 0; rest--) {
            position += length + TAG_BYTES;
            length = 0;
            byte next;
            int bits = 0;
            do {
                next = region.get(position++);
                length |= (next & 0x7F) << bits;
                bits += 7;
            } while (next < 0);
        }
        return region.slice(position, length);
    }

    @Override
    public int size() {
        return count;
    }
}
