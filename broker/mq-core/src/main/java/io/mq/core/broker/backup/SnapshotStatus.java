package io.mq.core.broker.backup;

import io.mq.core.backup.SnapshotId;
import io.mq.core.backup.SnapshotJob;
import io.mq.core.objectstore.History;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of snapshots as one node knows it, without asking the store.
 *
 * @param storeUrl empty if no store is configured
 * @param last the cluster's last committed snapshot, which every node knows
 * @param lastTime when that snapshot began
 * @param jobs this node's recent jobs, newest first
 * @param problem what went wrong in this node's last snapshot or cleanup, while it leads the catalog shard, or
 *     else the damage in the last snapshot
 * @param damagedObjects how many objects of the last snapshot this node has found missing or damaged
 * @param failures the number of snapshots that have failed on this node since it started
 * @param uploadedBytes the bytes that this node has uploaded for snapshots since it started
 */
public record SnapshotStatus(
        Optional<String> storeUrl,
        SnapshotConfig config,
        Optional<History> history,
        Optional<SnapshotId> last,
        Optional<Instant> lastTime,
        List<SnapshotJob> jobs,
        Optional<String> problem,
        int damagedObjects,
        long failures,
        long uploadedBytes) {}
