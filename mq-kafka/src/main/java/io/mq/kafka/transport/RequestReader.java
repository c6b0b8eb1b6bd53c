package io.mq.kafka.transport;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Feeds a frame to Kafka's message classes, and counts the fields that they read. One byte can become an object, so
 * the size of a frame does not bound the size of the parsed request.
 */
final class RequestReader extends ByteBufferAccessor {

    /** Enough to fetch from 14,000 partitions in one request. Records do not count. */
    static final int FIELDS_MAX = 100_000;

    /** Kafka's keyed collections take quadratic time for equal names. */
    static final int STRINGS_MAX = 20_000;

    /** A field's part of the object that holds it, and of the matching object in the response. */
    private static final int FIELD_BYTES = 64;

    private int fields;
    private int strings;
    private long copiedBytes;

    RequestReader(ByteBuffer frame) {
        super(frame);
    }

    /** Estimates the heap that the frame and what has been parsed from it take. */
    long heapBytes() {
        return buffer().capacity() + copiedBytes + (long) fields * FIELD_BYTES;
    }

    private void countField() {
        if (++fields > FIELDS_MAX) {
            throw new InvalidRequestException("the request has more than " + FIELDS_MAX + " fields");
        }
    }

    @Override
    public byte[] readArray(int size) {
        if (++strings > STRINGS_MAX) {
            throw new InvalidRequestException("the request has more than " + STRINGS_MAX + " strings");
        }
        byte[] copy = super.readArray(size);
        copiedBytes += size;
        return copy;
    }

    @Override
    public byte readByte() {
        countField();
        return super.readByte();
    }

    @Override
    public short readShort() {
        countField();
        return super.readShort();
    }

    @Override
    public int readInt() {
        countField();
        return super.readInt();
    }

    @Override
    public long readLong() {
        countField();
        return super.readLong();
    }

    @Override
    public int readUnsignedVarint() {
        countField();
        return super.readUnsignedVarint();
    }
}
