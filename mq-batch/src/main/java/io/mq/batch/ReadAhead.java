package io.mq.batch;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * One message in a stream, of which a little is read ahead: a socket's buffers take as long for one byte as for a hundred.
 * Whoever reads sees to it that they stay within the message.
 *
 * <p>Not thread-safe.
 */
final class ReadAhead {

    /** All of a request with one small message, and all that comes before the records of a large one. */
    private static final int BYTES_MAX = 256;

    private final InputStream stream;
    private final byte[] ahead;

    /** What is read ahead and not taken yet lies between these. */
    private int position;

    private int limit;

    /** How much of the message is still in the stream. */
    private int unread;

    ReadAhead(InputStream stream, int length) {
        this.stream = stream;
        this.ahead = new byte[Math.min(BYTES_MAX, length)];
        this.unread = length;
    }

    int read() throws IOException {
        if (position == limit) {
            position = 0;
            limit = stream.readNBytes(ahead, 0, Math.min(ahead.length, unread));
            unread -= limit;
            if (limit == 0) {
                throw endsEarly();
            }
        }
        return ahead[position++] & 0xFF;
    }

    void read(byte[] target, int at, int bytes) throws IOException {
        int taken = take(bytes);
        System.arraycopy(ahead, position - taken, target, at, taken);
        int rest = bytes - taken;
        if (rest > 0 && stream.readNBytes(target, at + taken, rest) < rest) {
            throw endsEarly();
        }
        unread -= rest;
    }

    void skip(int bytes) throws IOException {
        int rest = bytes - take(bytes);
        stream.skipNBytes(rest);
        unread -= rest;
    }

    /** @return how many of these bytes were read ahead */
    private int take(int bytes) {
        int taken = Math.min(bytes, limit - position);
        position += taken;
        return taken;
    }

    private static EOFException endsEarly() {
        return new EOFException("the message ends early");
    }
}
