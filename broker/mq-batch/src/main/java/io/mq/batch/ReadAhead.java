package io.mq.batch;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * A small read buffer for one protobuf message in a stream. Buffering saves time, because reading one byte from the
 * socket's buffers costs as much as reading a hundred. The caller must not read past the end of the message.
 *
 * <p>Not thread-safe.
 */
final class ReadAhead {

    /**
     * The maximum buffer size. It fits a whole publish request with one small message. For a large request, it fits the
     * fields that precede the records.
     */
    private static final int BYTES_MAX = 256;

    private final InputStream stream;
    private final byte[] buffer;

    /** The buffered bytes that have not been consumed lie between {@code position} and {@code limit}. */
    private int position;

    private int limit;

    /** The number of bytes of the message that are still in the stream. */
    private int unread;

    ReadAhead(InputStream stream, int length) {
        this.stream = stream;
        this.buffer = new byte[Math.min(BYTES_MAX, length)];
        this.unread = length;
    }

    int read() throws IOException {
        if (position == limit) {
            position = 0;
            limit = stream.readNBytes(buffer, 0, Math.min(buffer.length, unread));
            unread -= limit;
            if (limit == 0) {
                throw truncated();
            }
        }
        return buffer[position++] & 0xFF;
    }

    void read(byte[] target, int at, int bytes) throws IOException {
        int taken = take(bytes);
        System.arraycopy(buffer, position - taken, target, at, taken);
        int rest = bytes - taken;
        if (rest > 0 && stream.readNBytes(target, at + taken, rest) < rest) {
            throw truncated();
        }
        unread -= rest;
    }

    void skip(int bytes) throws IOException {
        int rest = bytes - take(bytes);
        stream.skipNBytes(rest);
        unread -= rest;
    }

    /** Consumes up to {@code bytes} bytes from the buffer, and returns how many it consumed. */
    private int take(int bytes) {
        int taken = Math.min(bytes, limit - position);
        position += taken;
        return taken;
    }

    private static EOFException truncated() {
        return new EOFException("the message is truncated");
    }
}
