package io.mq.core.broker.compaction;

import io.mq.batch.RecordBatch;
import io.mq.core.storage.ClosedSegment;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Visits, in short steps, the stored batches that overlap a range of offsets. */
final class BatchWalk {

    /** Bounds how long a shutdown waits for the cleaner, and how far the cleaner can exceed its rate. */
    private static final int STEP_BYTES = 4 << 20;

    private final Deque<ClosedSegment> rest;
    private final long end;
    private final ClosedSegment.BatchVisitor visitor;
    private long next;
    private long stepBytes;

    /** @param visitor ends the walk by returning false */
    BatchWalk(List<ClosedSegment> segments, long fromInclusive, long toExclusive, ClosedSegment.BatchVisitor visitor) {
        this.rest = new ArrayDeque<>(segments);
        this.next = fromInclusive;
        this.end = toExclusive;
        this.visitor = visitor;
    }

    boolean isDone() {
        while (!rest.isEmpty() && rest.peek().endOffset() <= next) {
            rest.remove();
        }
        return rest.isEmpty() || Math.max(next, rest.peek().baseOffset()) >= end;
    }

    /** Visits the next batches, and returns their uncompressed size. The walk must not be done. */
    long step() throws IOException {
        ClosedSegment segment = rest.element();
        stepBytes = 0;
        segment.scan(Math.max(next, segment.baseOffset()), this::visit);
        if (stepBytes == 0) {
            throw new IOException("the segment at offset %d lacks offset %d".formatted(segment.baseOffset(), next));
        }
        return stepBytes;
    }

    private boolean visit(RecordBatch batch) throws IOException {
        stepBytes += Math.max(batch.sizeInBytes(), batch.uncompressedSize());
        next = visitor.visit(batch) ? batch.nextOffset() : end;
        return next < end && stepBytes < STEP_BYTES;
    }
}
