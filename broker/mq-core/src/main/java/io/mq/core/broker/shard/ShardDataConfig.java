package io.mq.core.broker.shard;

import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.StorageSettings;
import io.mq.core.journal.CatchUpLimits;
import io.mq.core.journal.JournalConfig;
import io.mq.core.memory.MemoryLimits;
import io.mq.core.memory.Share;

/**
 * The size limits for a shard's journal, open files and tail cache.
 *
 * @param catchUp the limits that the Raft logs of all {@code shards} share
 */
public record ShardDataConfig(
        JournalConfig journal, int openFilesMax, long tailBytesMax, CatchUpLimits catchUp, int shards) {

    /**
     * The maximum number of bytes that the journal writes with one fsync (a group commit). A larger write would not
     * increase throughput, and would delay the commands that wait behind it.
     */
    private static final int GROUP_COMMIT_BYTES_MAX = 4 << 20;

    /**
     * Appends of at least this size are written only to their segment, and the journal stores just a reference. Smaller
     * appends are written to both. From this size on, the segment's extra fsync costs less than writing the data twice.
     */
    private static final int PLACED_BYTES_MIN = 256 << 10;

    /**
     * The lower bound for a shard's limit on open files. Even a single log needs several open files, because it appends
     * to one segment while consumers read older segments.
     */
    private static final int OPEN_FILES_MIN = 8;

    /** Returns the limits for one shard, with the open files and the tail cache divided evenly among all shards. */
    public ShardDataConfig perShard(int count) {
        return new ShardDataConfig(
                journal, Math.max(OPEN_FILES_MIN, openFilesMax / count), tailBytesMax / count, catchUp, count);
    }

    public static ShardDataConfig from(Configuration configuration, MemoryLimits memory) {
        int fileBytes = Math.toIntExact(configuration.get(StorageSettings.JOURNAL_FILE_BYTES));
        int groupCommitBytes = Math.min(GROUP_COMMIT_BYTES_MAX, fileBytes / 4);
        int queueBytes = (int) Math.min(Integer.MAX_VALUE, memory.of(Share.JOURNAL));
        return new ShardDataConfig(
                new JournalConfig(
                        fileBytes,
                        groupCommitBytes,
                        Math.max(groupCommitBytes, queueBytes),
                        PLACED_BYTES_MIN,
                        configuration.get(StorageSettings.FREE_BYTES_MIN)),
                configuration.get(StorageSettings.OPEN_FILES_MAX),
                memory.of(Share.TAIL_CACHE),
                CatchUpLimits.ofNode(configuration.get(ClusterSettings.CATCH_UP_BYTES_MAX), memory.heapBytes()),
                1);
    }
}
