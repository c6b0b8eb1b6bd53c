package io.mq.core.broker.repair;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.SnapshotId;
import io.mq.core.broker.shard.Shard;
import io.mq.core.message.PartitionId;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.storage.DamagedRange;
import io.mq.core.storage.DamagedSegment;
import io.mq.core.storage.SegmentRewrite;
import io.mq.core.storage.repair.SegmentRepair;
import io.mq.core.storage.segment.BatchEncryption;
import io.mq.core.task.Action;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Tries the copies of one damaged segment in turn, until no damage is left. Used once, by one thread. */
final class RepairAttempt {

    /** Keeps the health report readable. */
    private static final int FAILURES_MAX = 3;

    private final DamagedSegment damaged;
    private final SegmentRepair repair;
    private final Set<String> sources = new LinkedHashSet<>();
    private final Set<String> failures = new LinkedHashSet<>();
    private boolean isComplete = true;
    private boolean isRebuilt;

    RepairAttempt(DamagedSegment damaged, BatchEncryption encryption) {
        this.damaged = damaged;
        this.repair = new SegmentRepair(damaged, encryption);
    }

    /** Returns the places that supplied batches. */
    Set<String> sources() {
        return sources;
    }

    /** Returns the places that could not be used, with the causes. */
    Set<String> failures() {
        return failures;
    }

    /** Returns whether every place has answered. */
    boolean isComplete() {
        return isComplete;
    }

    boolean isDone() {
        return isRebuilt || damaged.ranges().isEmpty();
    }

    void useReplicas(SegmentCopy.Replicas replicas, int shard, PartitionId log) {
        attempt("the other replicas", () -> {
            replicas.copies(shard, log, damaged.baseOffset()).forEach(this::use);
            for (DamagedRange range : damaged.ranges()) {
                replicas.copies(shard, log, range.from()).stream()
                        .filter(copy -> damaged.maySplitAt(copy.baseOffset()))
                        .forEach(this::use);
            }
        });
    }

    /** Replaces a segment of a compacted log, if no replica has the same version of it. */
    void useOtherVersions(SegmentCopy.Replicas replicas, Shard shard, PartitionId log, long horizon) {
        boolean isEncrypted = shard.state().keys().ofTopic(log.topicId()).isPresent();
        attempt(
                "the other replicas",
                () -> replicas.versions(shard.number(), log, horizon)
                        .forEach((place, other) -> attempt(place, () -> {
                            if (damaged.mayRebuild()) {
                                try (SegmentRewrite rebuilt = repair.rebuild(other, isEncrypted)) {
                                    isRebuilt = shard.data().checkpointer().tryReplace(rebuilt);
                                }
                            }
                            if (isRebuilt) {
                                sources.add(place);
                            }
                        })));
    }

    void useStore(StoredCopies store) {
        damaged.log().tier().find(damaged.baseOffset()).map(store::of).ifPresent(this::use);
        // Most snapshots share their objects with the previous one.
        Set<Manifest.Segment> tried = new HashSet<>();
        attempt("the snapshots", () -> store.snapshots().forEach(id -> useSnapshot(store, id, tried)));
        Set<Manifest.Segment> triedOld = new HashSet<>();
        attempt("the restored snapshot", () -> store.originSnapshots().forEach(id -> useSnapshot(store, id, triedOld)));
    }

    private void useSnapshot(StoredCopies store, SnapshotId id, Set<Manifest.Segment> tried) {
        attempt("snapshot " + id, () -> {
            for (Manifest.Segment segment : store.segments(id, damaged.file())) {
                if (reachesDamage(segment) && tried.add(segment)) {
                    use(store.of(id, segment));
                }
            }
        });
    }

    private boolean reachesDamage(Manifest.Segment segment) {
        return segment.isDamaged() || damaged.ranges().stream().anyMatch(range -> range.from() < segment.endOffset());
    }

    private void use(SegmentCopy copy) {
        // Any other version has its batches elsewhere, and may have a value whose tombstone this log no longer has.
        boolean isSameSegment = copy.version().equals(damaged.version());
        if (!isSameSegment && (copy.version().isCleaned() || !damaged.maySplitAt(copy.baseOffset()))) {
            return;
        }
        List<DamagedRange> before = damaged.ranges();
        attempt(copy.place(), () -> {
            if (isSameSegment) {
                repair.patch(copy.content()::open);
            } else if (!copy.isEmpty()) {
                damaged.splitAt(copy.baseOffset());
                repair.survey();
            }
        });
        if (isSameSegment && !damaged.ranges().equals(before)) {
            sources.add(copy.place());
        }
    }

    private void attempt(String place, Action action) {
        if (isDone()) {
            return;
        }
        try {
            action.run();
        } catch (IOException e) {
            isComplete &= e instanceof NoSuchObjectException
                    || e instanceof CorruptObjectException
                    || e instanceof SegmentRepair.DamagedCopyException;
            if (failures.size() < FAILURES_MAX) {
                failures.add(place + ": " + e.getMessage());
            }
        }
    }
}
