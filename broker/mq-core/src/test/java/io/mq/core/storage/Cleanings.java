package io.mq.core.storage;

import io.mq.batch.EncodedRecords;
import io.mq.batch.RecordBatch;
import io.mq.batch.SparseBatchBuilder;
import io.mq.core.checkpoint.Checkpointer;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Removes chosen offsets from unencrypted segments, so that tests can give each replica its own files. */
public final class Cleanings {

    private Cleanings() {}

    /** Returns the finished replacement of the closed segments within a range of offsets. */
    public static SegmentRewrite rewrite(CleaningPass pass, long from, long toExclusive, LongPredicate isKept)
            throws IOException {
        List<ClosedSegment> inputs = pass.segments().stream()
                .filter(segment -> from <= segment.baseOffset() && segment.endOffset() <= toExclusive)
                .toList();
        long end = inputs.getLast().endOffset();
        SegmentRewrite rewrite = pass.rewrite(inputs);
        try {
            long[] next = {inputs.get(0).baseOffset()};
            for (ClosedSegment input : inputs) {
                input.scan(0, batch -> {
                    SparseBatchBuilder builder = new SparseBatchBuilder(batch, next[0]);
                    List<Long> kept =
                            offsetsOf(batch).stream().filter(isKept::test).toList();
                    EncodedRecords records = batch.recordsWithOffsets();
                    kept.forEach(offset -> builder.add(offset, records.get(records.indexAtOrAfter(offset))));
                    if (!kept.isEmpty() || batch.nextOffset() == end) {
                        rewrite.append(builder.build(batch.nextOffset()));
                        next[0] = batch.nextOffset();
                    }
                    return true;
                });
            }
            rewrite.finish();
            return rewrite;
        } catch (IOException | RuntimeException e) {
            rewrite.close();
            throw e;
        }
    }

    /** Replaces the segments, and deletes their files. */
    public static void clean(SegmentLog log, long from, long toExclusive, LongPredicate isKept) throws IOException {
        try (SegmentRewrite rewrite = rewrite(log.beginCleaning(), from, toExclusive, isKept)) {
            require(rewrite.tryReplace());
        }
        log.deleteObsolete();
    }

    public static void clean(
            Checkpointer checkpointer, SegmentLog log, long from, long toExclusive, LongPredicate isKept)
            throws IOException {
        try (SegmentRewrite rewrite = rewrite(log.beginCleaning(), from, toExclusive, isKept)) {
            require(checkpointer.tryReplace(rewrite));
        }
    }

    /** Opens a log of a stopped node. */
    public static SegmentLog open(SimulatedDisk disk, Path directory, LogState checkpoint) throws IOException {
        SegmentLog log = SegmentLog.open(LogStorage.on(disk, 16, 0), directory, Integer.MAX_VALUE, checkpoint);
        log.checkpointed(checkpoint);
        return log;
    }

    private static void require(boolean isReplaced) {
        if (!isReplaced) {
            throw new AssertionError("the replacement was refused");
        }
    }

    /** Returns the offsets that have a record. */
    public static List<Long> offsets(SegmentLog log) throws IOException {
        return offsets(log, new LogCursor(log.start()));
    }

    public static List<Long> offsets(SegmentLog log, LogCursor cursor) throws IOException {
        List<Long> offsets = new ArrayList<>();
        try {
            for (LogSlice slice = log.read(cursor, 300); !slice.isEmpty(); slice = log.read(cursor, 300)) {
                slice.batches().stream()
                        .flatMap(batch -> offsetsOf(batch).stream())
                        .filter(offset -> offset >= cursor.nextOffset())
                        .forEach(offsets::add);
                cursor.moveTo(slice.nextOffset(), slice, slice.sizeInBytes());
            }
        } catch (OffsetOutOfRangeException e) {
            throw new AssertionError(e);
        }
        return offsets;
    }

    /** Returns the offsets of a range that a cleaning keeps. */
    public static List<Long> kept(long from, long toExclusive, LongPredicate isKept) {
        return LongStream.range(from, toExclusive).filter(isKept).boxed().toList();
    }

    private static List<Long> offsetsOf(RecordBatch batch) {
        EncodedRecords records = batch.recordsWithOffsets();
        return IntStream.range(0, records.size()).mapToObj(records::offsetAt).toList();
    }
}
