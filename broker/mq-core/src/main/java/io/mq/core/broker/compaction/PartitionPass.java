package io.mq.core.broker.compaction;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordCodec;
import io.mq.core.read.OffsetRecord;
import io.mq.core.storage.CleaningPass;
import io.mq.core.storage.ClosedSegment;
import io.mq.core.storage.SegmentRewrite;
import io.mq.core.task.Action;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * One pass over a partition, in short steps: a {@link KeyScan}, and then the rewrite of the segments that have obsolete
 * records or can be merged.
 *
 * <h2>Durability</h2>
 * Segments are replaced oldest first, and any failure ends the pass. A tombstone is therefore removed only after the
 * older records of its key are durably gone. The clean point advances last.
 */
final class PartitionPass implements Closeable {

    private final CleanedLog log;
    private final CleanerContext context;
    private final CleaningPass files;
    private final KeyMap keys;
    private final KeyScan scan;

    /** The segments that the pass has yet to examine. Null during the scan. */
    private Deque<ClosedSegment> rest;

    /** The segments being examined or rewritten, with the walk over them. */
    private List<ClosedSegment> group = List.of();

    private BatchWalk walk;
    private boolean hasObsolete;

    /** Null unless the group is being rewritten. */
    private SegmentRewrite rewrite;

    private BatchFilter filter;
    private boolean isDone;

    PartitionPass(CleanedLog log, CleaningPass files, CleaningPlan plan, CleanerContext context) {
        this.log = log;
        this.files = files;
        this.context = context;
        this.keys = new KeyMap(context.memory(), context.random());
        this.scan = new KeyScan(log, files.segments(), plan, keys);
    }

    boolean isDone() {
        return isDone;
    }

    /** Returns the part of the plan that the pass carries out. */
    CleaningPlan plan() {
        return scan.mapped();
    }

    /** Does the next piece of work, and returns the number of bytes read. */
    long step() throws IOException {
        if (!scan.isDone()) {
            return scan.step();
        }
        if (walk != null && !walk.isDone()) {
            return walk.step();
        }
        if (rest == null) {
            rest = new ArrayDeque<>(files.segments());
            rest.removeIf(segment -> keys.isEmpty() || segment.baseOffset() >= plan().end());
        } else if (rewrite != null) {
            replaceGroup();
        } else if (hasObsolete) {
            beginRewrite();
        } else if (!rest.isEmpty()
                && rest.element().endOffset() <= log.segments().start()) {
            // Retention has deleted the segment during this pass, and no reader can get its records.
            rest.remove();
        } else if (!rest.isEmpty()) {
            beginGroup();
        } else {
            requireCurrent(plan().dirtyTo() <= plan().dirtyFrom() || files.advanceCleanPoint(plan().dirtyTo()));
            isDone = true;
        }
        return 0;
    }

    private void beginGroup() throws IOException {
        // Merging frees no space, and needs more of it.
        long bytesMax = context.diskSpace().isFull() ? 0 : log.topic().segmentBytes();
        group = SegmentGroups.take(rest, log.segments(), bytesMax, context.retentionOf(log.topic()));
        if (group.size() > 1) {
            beginRewrite();
            return;
        }
        walk = new BatchWalk(group, 0, plan().end(), batch -> {
            for (OffsetRecord record : log.records(batch).from(0)) {
                if (isObsolete(record)) {
                    hasObsolete = true;
                    return false;
                }
            }
            return true;
        });
    }

    private boolean isObsolete(OffsetRecord record) {
        try {
            return RecordCodec.key(record.encoded())
                    .filter(key -> record.offset() < keys.get(key))
                    .isPresent();
        } catch (InvalidBatchException e) {
            // The record predates the topic's setting, and its key is unknown.
            return false;
        }
    }

    private void beginRewrite() throws IOException {
        hasObsolete = false;
        rewrite = files.rewrite(group);
        filter = new BatchFilter(log, this::isObsolete, rewrite);
        walk = new BatchWalk(group, 0, Long.MAX_VALUE, batch -> {
            filter.add(batch);
            return true;
        });
    }

    private void replaceGroup() throws IOException {
        filter.flush();
        rewrite.finish();
        Action replace = () -> requireCurrent(log.shard().data().checkpointer().tryReplace(rewrite));
        if (filter.removed() == 0) {
            replace.run();
        } else {
            String what = "%d messages of %s, before offset %d"
                    .formatted(filter.removed(), log, group.getLast().endOffset());
            requireCurrent(context.shards().deletions().tryRun(log.deletion(what), replace));
        }
        long before = group.stream().mapToLong(ClosedSegment::bytes).sum();
        context.counters().replaced(filter.removed(), before - filter.bytes());
        closeRewrite();
    }

    private static void requireCurrent(boolean isCurrent) throws IOException {
        if (!isCurrent) {
            throw new OutdatedPassException();
        }
    }

    private void closeRewrite() throws IOException {
        SegmentRewrite open = rewrite;
        rewrite = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() throws IOException {
        keys.close();
        closeRewrite();
    }
}
