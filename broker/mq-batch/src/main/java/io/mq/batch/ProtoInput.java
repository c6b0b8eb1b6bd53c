package io.mq.batch;

import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the fields of one protobuf message from a stream. Large fields are read directly into the caller's array, and
 * no bytes after the message are consumed.
 *
 * <p>Not thread-safe.
 */
public final class ProtoInput {

    /** The protobuf wire types. */
    public static final int VARINT = 0;

    public static final int FIXED64 = 1;
    public static final int LENGTH_DELIMITED = 2;
    public static final int FIXED32 = 5;

    private static final int VARINT_BYTES_MAX = 10;

    private final ReadAhead stream;
    private int remaining;

    /**
     * Creates a reader for the message that starts at the stream's current position.
     *
     * @param length the size of the message in bytes
     */
    public ProtoInput(InputStream stream, int length) {
        this(new ReadAhead(stream, length), length);
    }

    private ProtoInput(ReadAhead stream, int length) {
        this.stream = stream;
        this.remaining = length;
    }

    public boolean hasRemaining() {
        return remaining > 0;
    }

    /** Reads a tag or another varint of at most 32 bits. Higher bits are discarded, as protobuf specifies. */
    public int varint() throws IOException {
        return (int) varint64();
    }

    public long varint64() throws IOException {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX; i++) {
            int b = read();
            value |= (long) (b & 0x7F) << (7 * i);
            if (b < 0x80) {
                return value;
            }
        }
        throw malformed("a varint is longer than %d bytes".formatted(VARINT_BYTES_MAX));
    }

    /** Reads a little-endian number of four or eight bytes. */
    long fixed(int bytes) throws IOException {
        take(bytes);
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (long) stream.read() << (Byte.SIZE * i);
        }
        return value;
    }

    private int read() throws IOException {
        take(1);
        return stream.read();
    }

    private void take(int bytes) {
        if (bytes > remaining) {
            throw malformed("a field goes %d bytes past the end".formatted(bytes - remaining));
        }
        remaining -= bytes;
    }

    /** Reads the length prefix of a length-delimited field, and checks that the field fits within the message. */
    public int length() throws IOException {
        int length = varint();
        if (length < 0 || length > remaining) {
            throw malformed("a field's length %d goes past the end".formatted(Integer.toUnsignedLong(length)));
        }
        return length;
    }

    /** Reads exactly {@code bytes} bytes into {@code target}. */
    public void read(byte[] target, int at, int bytes) throws IOException {
        take(bytes);
        stream.read(target, at, bytes);
    }

    /**
     * Returns a reader for the nested message whose length prefix comes next. The caller must read the nested message
     * to its end before using this reader again.
     */
    public ProtoInput message() throws IOException {
        int bytes = length();
        take(bytes);
        return new ProtoInput(stream, bytes);
    }

    /** Skips the value of the field whose tag was just read. */
    public void skip(int tag) throws IOException {
        switch (tag & 7) {
            case VARINT -> varint64();
            case FIXED64 -> skipBytes(8);
            case LENGTH_DELIMITED -> skipBytes(length());
            case FIXED32 -> skipBytes(4);
            default -> throw malformed("tag %d cannot be read".formatted(tag));
        }
    }

    private void skipBytes(int bytes) throws IOException {
        take(bytes);
        stream.skip(bytes);
    }

    private static InvalidBatchException malformed(String what) {
        return new InvalidBatchException("not an encoded protobuf message: " + what);
    }
}
