package io.mq.core.broker.tier;

/**
 * The statistics of tiered storage on this node.
 *
 * @param bytes the size of all tiered segments
 * @param plainBytes the size of the unencrypted tiered segments of shards that now use encryption
 * @param pendingBytes the size of the complete segments that await their upload by any node
 * @param waitingDownloads the segments that wait for room in the cache or for a download thread
 * @param missingObjects the objects that this node has found missing or damaged, and has not repaired
 */
public record TierStatus(
        long bytes,
        long plainBytes,
        long pendingBytes,
        long cacheBytes,
        int waitingDownloads,
        long uploadedBytes,
        long downloadedBytes,
        int missingObjects,
        boolean isFailing) {}
