package io.mq.core.delivery;

import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.time.Instant;

/** The position at which a reader starts in a partition that has no committed offset. */
public sealed interface StartPosition {

    StartPosition EARLIEST = new Earliest();
    StartPosition LATEST = new Latest();

    /** Resolves this position to an offset in the log's current contents. */
    long resolve(SegmentLog log) throws IOException;

    /** Starts at the oldest retained message. */
    record Earliest() implements StartPosition {

        @Override
        public long resolve(SegmentLog log) {
            return log.start();
        }
    }

    /** Starts at the next message to be appended. */
    record Latest() implements StartPosition {

        @Override
        public long resolve(SegmentLog log) {
            return log.end();
        }
    }

    /** Starts at the given offset, clamped to the log's start and end. */
    record AtOffset(long offset) implements StartPosition {

        @Override
        public long resolve(SegmentLog log) {
            return Math.max(log.start(), Math.min(offset, log.end()));
        }
    }

    /** Starts at the first message appended at or after the given time. */
    record AtTime(Instant time) implements StartPosition {

        @Override
        public long resolve(SegmentLog log) throws IOException {
            return log.times().offsetAtTime(time.toEpochMilli());
        }
    }
}
