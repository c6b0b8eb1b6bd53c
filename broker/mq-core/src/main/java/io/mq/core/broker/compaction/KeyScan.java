package io.mq.core.broker.compaction;

import io.mq.batch.InvalidBatchException;
import io.mq.batch.RecordCodec;
import io.mq.batch.RecordReader;
import io.mq.core.read.OffsetRecord;
import io.mq.core.storage.ClosedSegment;
import java.io.IOException;
import java.util.List;

/**
 * The first half of a pass: maps each key to the offset before which its records are obsolete.
 *
 * <p>An expired tombstone is mapped to the offset after its own. It therefore takes any older records of its key with
 * it, even if the clean point wrongly claims that there are none.
 */
final class KeyScan {

    private final KeyMap keys;
    private final CleanedLog log;
    private final BatchWalk tombstones;
    private final BatchWalk dirty;
    private final RecordReader reader = new RecordReader();
    private CleaningPlan plan;
    private boolean isFull;

    KeyScan(CleanedLog log, List<ClosedSegment> segments, CleaningPlan plan, KeyMap keys) {
        this.keys = keys;
        this.log = log;
        this.plan = plan;
        this.tombstones = walk(segments, plan.tombstonesFrom(), plan.tombstonesTo(), true);
        this.dirty = walk(segments, plan.dirtyFrom(), plan.dirtyTo(), false);
    }

    private BatchWalk walk(List<ClosedSegment> segments, long from, long to, boolean isExpired) {
        return new BatchWalk(segments, from, to, batch -> {
            for (OffsetRecord record : log.records(batch).from(from)) {
                if (record.offset() < to && !tryMap(record, isExpired)) {
                    isFull = true;
                    plan = plan.before(record.offset());
                    return false;
                }
            }
            return true;
        });
    }

    private boolean tryMap(OffsetRecord record, boolean isExpired) {
        try {
            RecordCodec.requireReadable(record.encoded().duplicate());
        } catch (InvalidBatchException e) {
            // Readers skip this record, so it must not replace one that they can read.
            return true;
        }
        reader.read(record.encoded());
        if (reader.key() == null || (isExpired && !reader.isTombstone())) {
            return true;
        }
        return keys.tryPut(reader.key(), isExpired ? record.offset() + 1 : record.offset());
    }

    boolean isDone() {
        return isFull || (tombstones.isDone() && dirty.isDone());
    }

    /** Returns the number of bytes read. */
    long step() throws IOException {
        return (tombstones.isDone() ? dirty : tombstones).step();
    }

    /** Returns the part of the plan whose keys have fitted into the map. */
    CleaningPlan mapped() {
        return plan;
    }
}
