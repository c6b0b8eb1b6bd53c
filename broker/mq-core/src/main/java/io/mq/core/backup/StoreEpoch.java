package io.mq.core.backup;

import io.mq.core.objectstore.History;
import java.util.List;
import java.util.Optional;

/**
 * What a node knows when it has begun a {@linkplain BeginStoreEpochCommand store epoch}. No snapshot from an earlier
 * epoch can be committed any more.
 *
 * @param lastNumber the number of the last committed snapshot, or 0
 * @param snapshots the history's snapshots that are in the store, newest first
 */
public record StoreEpoch(History history, long epoch, long lastNumber, List<SnapshotId> snapshots) {

    /** Returns the last committed snapshot, unless the store lacks it, for example after a change of the URL. */
    public Optional<SnapshotId> last() {
        return snapshots.stream().filter(id -> id.number() == lastNumber).findFirst();
    }

    public SnapshotId next() {
        return new SnapshotId(history, lastNumber + 1);
    }
}
