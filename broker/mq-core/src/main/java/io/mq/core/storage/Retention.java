package io.mq.core.storage;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Applies a log's retention limits. Only whole segments are deleted, so the log may keep more than the limits require,
 * but never less.
 */
public final class Retention {

    private Retention() {}

    /**
     * Computes the new log start offset.
     *
     * @param retention how long records are kept
     * @param retentionBytes how many bytes are kept
     * @return the offset before which records may be deleted; the current start offset if nothing may be deleted
     */
    public static long newStart(SegmentLog log, Duration retention, long retentionBytes, Instant now)
            throws IOException {
        long oldestMillis = now.minus(retention).toEpochMilli();
        long newStart = log.start();
        List<LogPiece> pieces = log.pieces();
        // Do not use log.sizeInBytes() here. It includes segments that have already expired, which stay on disk until
        // the next checkpoint.
        long bytes = pieces.stream().mapToLong(LogPiece::bytes).sum();
        for (LogPiece piece : pieces) {
            boolean isSurplus = bytes - piece.bytes() >= retentionBytes;
            if (!isSurplus && !piece.isOlderThan(oldestMillis)) {
                break;
            }
            newStart = piece.nextOffset();
            bytes -= piece.bytes();
        }
        return newStart;
    }
}
