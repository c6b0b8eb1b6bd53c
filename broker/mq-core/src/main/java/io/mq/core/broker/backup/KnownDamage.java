package io.mq.core.broker.backup;

import io.mq.core.backup.Manifest;
import io.mq.core.backup.SnapshotId;
import io.mq.core.objectstore.StoredObject;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The damage that this node has found in its cluster's newest snapshot. It is kept only in memory. Thread-safe. */
final class KnownDamage {

    private final Set<StoredObject> missing = new HashSet<>();

    /** The objects that failed a deep verification. A later check of sizes alone does not clear them. */
    private final Set<StoredObject> corrupt = new HashSet<>();

    private long snapshotNumber;
    private boolean isManifestDamaged;

    /** The segments that were already damaged when they were saved. */
    private int damagedSegments;

    /** Records the result of verifying a snapshot. An older snapshot may share objects with the newest one. */
    synchronized void verified(Manifest checked, boolean isDeep, Set<StoredObject> found, Manifest newest) {
        checked.objects().forEach(missing::remove);
        if (isDeep) {
            checked.objects().forEach(corrupt::remove);
        }
        (isDeep ? corrupt : missing).addAll(found);
        retainOnly(newest);
    }

    private void retainOnly(Manifest newest) {
        Set<StoredObject> needed = newest.objects().filter(objects()::contains).collect(Collectors.toSet());
        missing.retainAll(needed);
        corrupt.retainAll(needed);
        snapshotNumber = newest.id().number();
        isManifestDamaged = false;
        damagedSegments =
                (int) newest.segments().filter(Manifest.Segment::isDamaged).count();
    }

    synchronized void addCorrupt(Set<StoredObject> found, Manifest newest) {
        corrupt.addAll(found);
        retainOnly(newest);
    }

    synchronized void repaired(StoredObject object) {
        missing.remove(object);
        corrupt.remove(object);
    }

    synchronized void manifestDamaged(SnapshotId newest) {
        snapshotNumber = newest.number();
        isManifestDamaged = true;
    }

    synchronized Set<StoredObject> objects() {
        return Stream.concat(missing.stream(), corrupt.stream()).collect(Collectors.toSet());
    }

    /** Returns the number of a snapshot's objects that are known to be missing or damaged, including its manifest. */
    synchronized int countIn(SnapshotId id) {
        return id.number() == snapshotNumber ? objects().size() + damagedSegments + (isManifestDamaged ? 1 : 0) : 0;
    }

    static String describe(SnapshotId id, int count) {
        return "snapshot %s cannot be restored in full (missing or damaged objects: %d); take a new one with 'mq snapshot create'. If the damage remains, this node has no sound copy, and 'mq snapshot verify --deep' names what to put back"
                .formatted(id, count);
    }
}
