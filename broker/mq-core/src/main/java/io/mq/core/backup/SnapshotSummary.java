package io.mq.core.backup;

import java.time.Instant;

/**
 * Describes a snapshot.
 *
 * @param time when the snapshot began; it contains everything that was acknowledged before
 * @param version the version of mq that took the snapshot
 * @param bytes the total size of the objects that the snapshot needs, including tiered segments
 * @param addedBytes the size of the objects that it does not share with earlier snapshots or with tiered storage
 */
public record SnapshotSummary(
        SnapshotId id, Instant time, String version, int shards, int topics, long bytes, long addedBytes) {}
