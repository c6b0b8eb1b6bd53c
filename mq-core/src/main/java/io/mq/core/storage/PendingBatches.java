package io.mq.core.storage;

import io.mq.batch.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The batches that have been appended to a log but are not yet visible to readers, grouped by segment. Used only by the
 * state machine thread.
 */
final class PendingBatches {

    private final List<Share> shares = new ArrayList<>(2);

    /** The pending batches of one segment. */
    private static final class Share {
        private final LogSegment segment;
        private final List<RecordBatch> batches = new ArrayList<>();

        /** The number of batches already written to the file. */
        private int written;

        Share(LogSegment segment) {
            this.segment = segment;
        }

        List<RecordBatch> unwritten() {
            return batches.subList(written, batches.size());
        }
    }

    /** Adds the next batch. Its space in the segment must already be reserved. */
    void add(LogSegment segment, RecordBatch batch) {
        if (shares.isEmpty() || shares.get(shares.size() - 1).segment != segment) {
            shares.add(new Share(segment));
        }
        shares.get(shares.size() - 1).batches.add(batch);
    }

    List<LogSegment> segments() {
        return shares.stream().map(share -> share.segment).toList();
    }

    List<RecordBatch> unwritten() {
        return shares.stream().flatMap(share -> share.unwritten().stream()).toList();
    }

    /**
     * Writes all unwritten batches. Can be called again after a failure.
     *
     * @param onWritten called for each segment that was written to
     */
    void write(ByteBuffer gather, Consumer<LogSegment> onWritten) throws IOException {
        for (Share share : shares) {
            if (!share.unwritten().isEmpty()) {
                share.segment.write(share.unwritten(), gather);
                onWritten.accept(share.segment);
                share.written = share.batches.size();
            }
        }
    }

    /** Makes the batches visible to readers and adds them to the tail cache. All batches must have been written. */
    void show(LogTail tail, TailCache tails) throws IOException {
        for (Share share : shares) {
            int position = share.segment.size();
            share.segment.show();
            tails.add(tail, share.segment.baseOffset(), position, share.batches);
        }
    }
}
