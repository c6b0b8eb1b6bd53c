package io.mq.batch;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * The records of a decompressed region, as a list that has no object for each: a batch may have four million. Its index
 * has every record, or every second, fourth and so on where they are small.
 *
 * <p>Safe for use by any thread.
 */
final class EncodedRecords extends AbstractList<ByteBuffer> implements RandomAccess {

    /** On average, at least. The index takes a sixteenth of the region at most, and a lookup skips fewer than 32 records. */
    private static final int BYTES_PER_INDEX_ENTRY = 64;

    private final ByteBuffer region;
    private final int count;

    /** The index has each record whose number is a multiple of two to this power. */
    private final int shift;

    private final int[] positions;

    /** @throws InvalidBatchException where the region is not that of so many records */
    EncodedRecords(ByteBuffer region, int count) {
        this.region = region;
        this.count = count;
        // The count is the producer's claim until the region has been read.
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

    /** Moves past a record and returns its length. */
    private static int skip(ByteBuffer in) {
        RecordsRegion.requireTag(in);
        int length = RecordCodec.length(in);
        in.position(in.position() + length);
        return length;
    }

    @Override
    public ByteBuffer get(int number) {
        ByteBuffer in = region.duplicate().position(positions[Objects.checkIndex(number, count) >> shift]);
        for (int rest = skippedFor(number); rest > 0; rest--) {
            skip(in);
        }
        int length = skip(in);
        return region.slice(in.position() - length, length);
    }

    @Override
    public int size() {
        return count;
    }
}
