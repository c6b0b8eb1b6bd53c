package io.mq.batch;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Defects in a compressed batch that its header and checksum do not reveal. Each constant provides the error text that
 * decompressing such a batch must produce.
 */
public enum CompressedDamage {
    NOT_COMPRESSED("records cannot be decompressed") {
        @Override
        byte[] compressed(Compression codec) {
            return region();
        }
    },
    CUT_SHORT("records cannot be decompressed") {
        @Override
        byte[] compressed(Compression codec) {
            byte[] valid = super.compressed(codec);
            return Arrays.copyOf(valid, valid.length - 1);
        }
    },
    BYTES_BEHIND_THE_END("records cannot be decompressed") {
        @Override
        byte[] compressed(Compression codec) {
            byte[] valid = super.compressed(codec);
            return Arrays.copyOf(valid, valid.length + 1);
        }
    },
    FEWER_RECORDS_THAN_COUNTED("count: expected 4, found 3 records") {
        @Override
        int count() {
            return 4;
        }
    },
    MORE_RECORDS_THAN_COUNTED("count: expected 2, found 3 records") {
        @Override
        int count() {
            return 2;
        }
    },
    FEWER_BYTES_THAN_DECLARED("uncompressed_size: expected ") {
        @Override
        int uncompressedSize() {
            return region().length + 1;
        }
    },
    MORE_BYTES_THAN_DECLARED("records cannot be decompressed") {
        @Override
        int uncompressedSize() {
            return region().length - 1;
        }
    },
    BOMB("records cannot be decompressed from %s to 1000 bytes") {
        @Override
        byte[] region() {
            return region("0".repeat(50 << 20));
        }

        @Override
        int count() {
            return 1;
        }

        @Override
        int uncompressedSize() {
            return 1000;
        }
    },
    RECORD_THAT_GOES_PAST_THE_END("records: record 1 goes past the end of the records") {
        @Override
        byte[] region() {
            byte[] region = super.region();
            region[SECOND_RECORD_AT + 1] = 100;
            return region;
        }
    },
    FIELD_THAT_IS_NO_RECORD("expected tag 0a, found 12") {
        @Override
        byte[] region() {
            byte[] region = super.region();
            region[SECOND_RECORD_AT] = 0x12;
            return region;
        }
    },
    RECORD_THAT_IS_NONE("records: record 1: not an encoded mq.Record") {
        @Override
        byte[] region() {
            byte[] region = super.region();
            region[SECOND_RECORD_AT + 3] = 100;
            return region;
        }
    },
    HEADER_THAT_IS_NOT_UTF_8("records: record 1: the name of header") {
        @Override
        byte[] region() {
            byte[] region = super.region();
            region[SECOND_RECORD_AT + 2] = 0x1A;
            region[SECOND_RECORD_AT + 4] = 0x0A;
            region[SECOND_RECORD_AT + 5] = 1;
            region[SECOND_RECORD_AT + 6] = (byte) 0xFC;
            return region;
        }
    };

    /**
     * The position of the second record. The first record takes 7 bytes: a tag and a length for the record, a tag and a
     * length for its payload, and 3 payload bytes.
     */
    private static final int SECOND_RECORD_AT = 7;

    private final String text;

    CompressedDamage(String text) {
        this.text = text;
    }

    /** Returns the expected error text. */
    public String text(Compression codec) {
        return text.formatted(codec);
    }

    /** Returns a batch with this defect. */
    public RecordBatch batch(Compression codec) {
        return batch(codec, compressed(codec), count(), uncompressedSize());
    }

    byte[] compressed(Compression codec) {
        return compress(codec, region());
    }

    byte[] region() {
        return region("abc", "def", "ghi");
    }

    int count() {
        return 3;
    }

    int uncompressedSize() {
        return region().length;
    }

    /** Returns the uncompressed records region for these payloads. */
    static byte[] region(String... payloads) {
        List<Record> records = Stream.of(payloads).map(Records::record).toList();
        return Records.content(RecordBatch.of(records).bytes().position(RecordBatch.HEADER_BYTES));
    }

    static byte[] compress(Compression codec, byte[] region) {
        byte[] target = new byte[codec.sizeMax(region.length)];
        return Arrays.copyOf(target, codec.compress(region, 0, region.length, target, 0));
    }

    /** Returns a batch whose header declares the given values, whether or not they are correct. */
    static RecordBatch batch(Compression codec, byte[] compressed, int count, int uncompressedSize) {
        byte[] bytes = new byte[RecordBatch.HEADER_BYTES + compressed.length];
        System.arraycopy(compressed, 0, bytes, RecordBatch.HEADER_BYTES, compressed.length);
        return RecordBatch.withHeader(bytes, count, codec, uncompressedSize);
    }
}
