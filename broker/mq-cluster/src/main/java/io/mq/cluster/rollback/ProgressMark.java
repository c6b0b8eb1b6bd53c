package io.mq.cluster.rollback;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A point in the history of one data directory.
 *
 * @param start counts the starts of the node
 * @param nonce a random number for each start, because a restored copy reuses the numbers of the starts that it lacks
 * @param step counts the marks since that start
 * @param millis when the mark was set, by the node's own clock. A copy that resumes with its memory repeats a step, but at another time.
 */
record ProgressMark(long start, long nonce, long step, long millis) {

    static final int BYTES = 4 * Long.BYTES;

    ProgressMark next(long nowMillis) {
        return new ProgressMark(start, nonce, step + 1, nowMillis);
    }

    /** Returns whether the other mark is this one, or an earlier one of the same start. */
    boolean covers(ProgressMark other) {
        return equals(other) || (start == other.start && nonce == other.nonce && step > other.step);
    }

    byte[] encoded() {
        return ByteBuffer.allocate(BYTES)
                .putLong(start)
                .putLong(nonce)
                .putLong(step)
                .putLong(millis)
                .array();
    }

    /** Ignores trailing bytes, which a later version may add. */
    static ProgressMark decode(byte[] bytes) throws IOException {
        if (bytes.length < BYTES) {
            throw new IOException("a progress mark has %d bytes instead of %d".formatted(bytes.length, BYTES));
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new ProgressMark(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
