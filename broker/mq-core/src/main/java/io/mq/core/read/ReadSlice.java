package io.mq.core.read;

import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSlice;

/** The batches of one read. The first batch may begin before the requested offset. Empty at the end of the log. */
public final class ReadSlice {

    private final LogSlice stored;
    private final LogSlice decrypted;

    ReadSlice(LogSlice stored, LogSlice decrypted) {
        this.stored = stored;
        this.decrypted = decrypted;
    }

    /** Returns the batches as their producers sent them. Without encryption, they are not copied. */
    public LogSlice decrypted() {
        return decrypted;
    }

    /** Moves a cursor to an offset within or just after these batches, so that its next read needs no index lookup. */
    public void advance(LogCursor cursor, long offset) {
        // Decryption changes the sizes of batches, so only the stored ones give the file position.
        cursor.moveTo(offset, stored, stored.bytesBefore(offset));
    }
}
