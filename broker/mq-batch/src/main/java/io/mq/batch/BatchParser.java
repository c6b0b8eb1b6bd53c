package io.mq.batch;

import java.io.EOFException;
import java.io.IOException;

/**
 * Parses any valid protobuf encoding of {@code mq.RecordBatch} into the fixed layout of {@link RecordBatch}. The
 * records are read from the stream directly into the batch's array.
 *
 * <p>As protobuf requires, fields may come in any order, the last occurrence of a field wins, and unknown fields are
 * skipped. Source: protobuf.dev, "Encoding".
 */
public final class BatchParser {

    private static final int MAGIC = 2;
    private static final int LEADER_EPOCH = 5;
    private static final int COUNT = 6;
    private static final int ATTRIBUTES = 7;
    private static final int UNCOMPRESSED_SIZE = 8;
    private static final int PRODUCER_ID = 9;
    private static final int PRODUCER_EPOCH = 10;
    private static final int BASE_SEQUENCE = 11;
    private static final int RECORDS_CRC = 12;
    private static final int RECORDS = 15;

    private static final int FIELDS = 16;

    private final ProtoInput in;

    /**
     * The parsed values of the numeric header fields, indexed by protobuf field number. The server assigns some fields
     * itself, such as the base offset, so the parsed values of those fields are ignored.
     */
    private final long[] numbers = new long[FIELDS];

    /** Null until the records have been read. */
    private byte[] bytes;

    private BatchParser(ProtoInput in) {
        this.in = in;
    }

    /**
     * Parses one batch, and consumes the whole protobuf message.
     *
     * @throws InvalidBatchException if the bytes are not a valid protobuf message
     * @throws EOFException if the stream ends before the message does
     */
    public static RecordBatch parse(ProtoInput in) throws IOException {
        return new BatchParser(in).parse();
    }

    private RecordBatch parse() throws IOException {
        while (in.hasRemaining()) {
            int tag = in.varint();
            int field = tag >>> 3;
            switch (tag & 7) {
                case ProtoInput.FIXED32 -> setNumericField(field, in.fixed(Integer.BYTES));
                case ProtoInput.FIXED64 -> setNumericField(field, in.fixed(Long.BYTES));
                case ProtoInput.LENGTH_DELIMITED -> {
                    if (field == RECORDS) {
                        readRecords();
                    } else {
                        in.skip(tag);
                    }
                }
                default -> in.skip(tag);
            }
        }
        boolean isDeclared = numbers[LEADER_EPOCH] == BatchBounds.NO_TTL;
        // Validation finds the real priorities, but is optional for compressed records.
        boolean mayHidePriorities = !isDeclared && numbers[ATTRIBUTES] != Compression.NONE.number();
        return RecordBatch.received(
                        bytes == null ? new byte[RecordBatch.HEADER_BYTES] : bytes,
                        (int) numbers[MAGIC],
                        (int) numbers[COUNT],
                        (int) numbers[ATTRIBUTES],
                        (int) numbers[UNCOMPRESSED_SIZE],
                        numbers[PRODUCER_ID],
                        (int) numbers[PRODUCER_EPOCH],
                        (int) numbers[BASE_SEQUENCE],
                        (int) numbers[RECORDS_CRC])
                .declaringNoTtl(isDeclared)
                .declaringPriorityMax(mayHidePriorities ? Priority.MAX : Priority.DEFAULT);
    }

    private void setNumericField(int field, long value) {
        if (field < FIELDS) {
            numbers[field] = value;
        }
    }

    private void readRecords() throws IOException {
        int size = in.length();
        bytes = new byte[Math.addExact(RecordBatch.HEADER_BYTES, size)];
        in.read(bytes, RecordBatch.HEADER_BYTES, size);
    }
}
