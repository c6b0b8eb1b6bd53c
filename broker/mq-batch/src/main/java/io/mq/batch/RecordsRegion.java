package io.mq.batch;

import java.nio.ByteBuffer;

/**
 * Validates the uncompressed records region of a batch. The region is an encoded {@code mq.Records}: a sequence of
 * records, each with a tag and a length prefix.
 */
final class RecordsRegion {

    /** The size of an empty record, which has only a tag and a length. */
    static final int RECORD_BYTES_MIN = 2;

    /** The protobuf tag of field 1 of {@code mq.Records}, which precedes each record. */
    static final int RECORD_TAG = 0x0A;

    private RecordsRegion() {}

    /**
     * Checks that the region contains exactly {@code count} valid records, each of at most {@code recordBytesMax}
     * bytes besides its {@linkplain RecordCodec#exemptBytes exempt bytes}.
     *
     * @return the records' create times
     * @throws InvalidBatchException if a check fails
     */
    static BoundsCollector requireValid(ByteBuffer region, int count, int recordBytesMax) {
        int end = region.limit();
        int found = 0;
        BoundsCollector bounds = new BoundsCollector();
        while (region.hasRemaining()) {
            requireTag(region);
            int length = Varint.get(region);
            if (length < 0 || length > region.remaining()) {
                throw new InvalidBatchException("records: record %d goes past the end of the records".formatted(found));
            }
            int start = region.position();
            requireReadable(region.limit(start + length), found, bounds);
            if (length > recordBytesMax
                    && length - RecordCodec.exemptBytes(region.slice(start, length)) > recordBytesMax) {
                throw new InvalidBatchException("records: record %d has %d bytes, at most %d are allowed"
                        .formatted(found, length, recordBytesMax));
            }
            region.limit(end);
            found++;
        }
        requireCount(count, found);
        return bounds;
    }

    private static void requireReadable(ByteBuffer record, int number, BoundsCollector bounds) {
        try {
            RecordCodec.requirePublishable(record, bounds);
        } catch (InvalidBatchException e) {
            throw new InvalidBatchException("records: record %d: %s".formatted(number, e.getMessage()));
        }
    }

    static void requireTag(ByteBuffer region) {
        byte tag = region.get();
        if (tag != RECORD_TAG) {
            throw new InvalidBatchException(
                    "records are not an encoded mq.Records: expected tag %02x, found %02x".formatted(RECORD_TAG, tag));
        }
    }

    static void requireCount(int expected, int found) {
        if (found != expected) {
            throw new InvalidBatchException("count: expected %d, found %d records".formatted(expected, found));
        }
    }
}
