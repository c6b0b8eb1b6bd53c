package io.mq.core.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A DER element (X.690). Supports only the parsing and encoding needed to convert a private key to PKCS#8.
 *
 * @param whole the complete encoding, which consists of tag, length and contents
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared with equals().
record Der(int tag, byte[] contents, byte[] whole) {

    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;

    /** The context-specific tag {@code [0]}. */
    static final int CONTEXT_0 = 0xa0;

    private static final int LONG_LENGTH = 0x80;
    private static final int LENGTH_BYTES_MAX = 3;

    static Der of(int tag, byte[]... parts) {
        ByteArrayOutputStream contents = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            contents.writeBytes(part);
        }
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.write(tag);
        writeLength(whole, contents.size());
        whole.writeBytes(contents.toByteArray());
        return new Der(tag, contents.toByteArray(), whole.toByteArray());
    }

    private static void writeLength(ByteArrayOutputStream out, int length) {
        if (length < LONG_LENGTH) {
            out.write(length);
            return;
        }
        int bytes = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length), Byte.SIZE);
        out.write(LONG_LENGTH | bytes);
        for (int i = bytes - 1; i >= 0; i--) {
            out.write(length >>> (i * Byte.SIZE));
        }
    }

    /**
     * Parses a series of consecutive elements.
     *
     * @throws IllegalArgumentException if the bytes are not valid DER
     */
    static List<Der> allIn(byte[] bytes) {
        List<Der> all = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            while (in.hasRemaining()) {
                int tag = in.get() & 0xff;
                byte[] contents = new byte[readLength(in)];
                in.get(contents);
                all.add(of(tag, contents));
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("is truncated", e);
        }
        return all;
    }

    private static int readLength(ByteBuffer in) {
        int length = in.get() & 0xff;
        if (length >= LONG_LENGTH) {
            int bytes = length - LONG_LENGTH;
            if (bytes == 0 || bytes > LENGTH_BYTES_MAX) {
                throw new IllegalArgumentException("has an invalid length for a key");
            }
            length = 0;
            for (int i = 0; i < bytes; i++) {
                length = (length << Byte.SIZE) | (in.get() & 0xff);
            }
        }
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return length;
    }
}
