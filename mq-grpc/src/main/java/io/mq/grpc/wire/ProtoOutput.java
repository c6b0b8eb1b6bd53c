package io.mq.grpc.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes a protobuf message in a single pass. Unlike {@link CodedOutputStream}, it does not need the size of a nested
 * message in advance.
 *
 * <p>Not thread-safe.
 */
public final class ProtoOutput {

    /** The maximum size of a tag and a varint. */
    private static final int PREFIX_BYTES_MAX = 15;

    private byte[] buffer;
    private int size;

    /** @param expectedBytes the initial capacity; the buffer grows if necessary */
    ProtoOutput(int expectedBytes) {
        buffer = new byte[expectedBytes + PREFIX_BYTES_MAX];
    }

    /** Writes an int32, int64 or enum field, unless it has the default value. */
    public void number(int field, long value) {
        if (value != 0) {
            optionalNumber(field, value);
        }
    }

    /** Writes a number even if it is 0, for a field that is declared optional. */
    void optionalNumber(int field, long value) {
        ensureRoom(PREFIX_BYTES_MAX);
        varint(field << 3 | WireFormat.WIRETYPE_VARINT);
        varint(value);
    }

    void string(int field, String value) {
        bytes(field, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a string that is known to be ASCII, without a temporary array. */
    @SuppressWarnings("deprecation") // This getBytes method is deprecated because it is wrong for other characters.
    void ascii(int field, String value) {
        prefix(field, value.length());
        value.getBytes(0, value.length(), buffer, size);
        size += value.length();
    }

    void message(int field, MessageLite value) {
        bytes(field, value.toByteArray());
    }

    private void bytes(int field, byte[] value) {
        prefix(field, value.length);
        System.arraycopy(value, 0, buffer, size, value.length);
        size += value.length;
    }

    void bytes(int field, ByteBuffer value) {
        prefix(field, value.remaining());
        value.get(value.position(), buffer, size, value.remaining());
        size += value.remaining();
    }

    /** Starts a nested message. Write its fields, and then pass the result to {@link #end}. */
    int begin(int field) {
        prefix(field, 0);
        return size;
    }

    /** Fills in the length of a nested message, and moves its fields if the length takes more than one byte. */
    void end(int start) {
        int length = size - start;
        int shift = CodedOutputStream.computeUInt32SizeNoTag(length) - 1;
        if (shift > 0) {
            ensureRoom(shift);
            System.arraycopy(buffer, start, buffer, start + shift, length);
        }
        size = start - 1;
        varint(length);
        size += length;
    }

    /** Returns a view of the bytes written so far. */
    ByteBuffer written() {
        return ByteBuffer.wrap(buffer, 0, size);
    }

    byte[] toByteArray() {
        return Arrays.copyOf(buffer, size);
    }

    private void prefix(int field, int length) {
        ensureRoom(PREFIX_BYTES_MAX + length);
        header(field, length);
    }

    /** Writes only the tag and the length of a field, whose content the caller sends separately. */
    void header(int field, int length) {
        ensureRoom(PREFIX_BYTES_MAX);
        varint(field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        varint(length);
    }

    private void varint(long value) {
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            buffer[size++] = (byte) (rest | 0x80);
        }
        buffer[size++] = (byte) rest;
    }

    private void ensureRoom(int bytes) {
        if (bytes > buffer.length - size) {
            buffer = Arrays.copyOf(buffer, size + Math.max(bytes, size / 4));
        }
    }
}
