package io.mq.core.journal;

/**
 * How large the Raft logs may grow to keep entries for absent replicas.
 *
 * @param diskBytes the limit for their files
 * @param heapBytes the limit for what the Raft implementation remembers of their entries
 */
public record CatchUpLimits(long diskBytes, long heapBytes) {

    public static final CatchUpLimits NONE = new CatchUpLimits(0, 0);

    /** Allows half a million entries. A start reads every entry, so more would delay it by many seconds. */
    private static final long HEAP_BYTES_MAX = 128 << 20;

    /** Returns the limits for all logs of a node with the given heap. */
    public static CatchUpLimits ofNode(long diskBytes, long nodeHeapBytes) {
        return new CatchUpLimits(diskBytes, Math.min(HEAP_BYTES_MAX, nodeHeapBytes / 32));
    }

    /**
     * Returns one shard's share. The logs get only a quarter of the spare space, so that they are purged well before
     * publishing would be refused.
     *
     * @param spareBytes the free disk space above the minimum for publishing; may be negative
     */
    public CatchUpLimits perShard(int shards, long spareBytes) {
        return new CatchUpLimits(Math.min(diskBytes, Math.max(0, spareBytes) / 4) / shards, heapBytes / shards);
    }
}
