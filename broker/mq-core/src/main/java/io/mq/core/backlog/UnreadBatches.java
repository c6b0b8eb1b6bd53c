package io.mq.core.backlog;

import io.mq.batch.RecordBatch;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.Arrays;

/**
 * The fingerprints of the batches that were appended just ahead of a queue. With them, the state machine checks an
 * admission that was planned before its messages had their offsets. They are stored, because a checkpoint can fall
 * between the append and the lease command.
 */
public final class UnreadBatches {

    /** A batch is remembered if it starts fewer than this many offsets after the queue's first unread one. */
    public static final int DISTANCE_MAX = 64;

    private static final long[] NONE = {};

    /** At most {@link #DISTANCE_MAX}, oldest first. */
    private long[] fingerprints = NONE;

    private long lastEnd;

    UnreadBatches() {}

    void add(long baseOffset, RecordBatch batch) {
        int dropped = fingerprints.length == DISTANCE_MAX ? 1 : 0;
        fingerprints = Arrays.copyOfRange(fingerprints, dropped, fingerprints.length + 1);
        fingerprints[fingerprints.length - 1] = batch.fingerprintAt(baseOffset);
        lastEnd = baseOffset + batch.count();
    }

    void readUpTo(long next) {
        if (next >= lastEnd) {
            fingerprints = NONE;
        }
    }

    boolean contains(long fingerprint) {
        return Arrays.stream(fingerprints).anyMatch(each -> each == fingerprint);
    }

    boolean isEmpty() {
        return fingerprints.length == 0;
    }

    int heapBytes() {
        return fingerprints.length * Long.BYTES;
    }

    void pack(Packer out, boolean isFollowed) {
        if (isFollowed || !isEmpty()) {
            out.add(isEmpty() ? 0 : lastEnd).add(fingerprints.length);
            Arrays.stream(fingerprints).forEach(out::add);
        }
    }

    void load(Unpacker in) {
        if (in.hasNext()) {
            lastEnd = in.nextLong();
            fingerprints = in.nextList(in::nextLong).stream()
                    .mapToLong(Long::longValue)
                    .toArray();
        }
    }
}
