package io.mq.core.broker;

import io.mq.core.config.Configuration;
import io.mq.core.config.StorageSettings;
import io.mq.core.journal.JournalConfig;
import io.mq.core.memory.MemoryLimits;
import io.mq.core.memory.Share;

/** Sizes of the part of the broker that keeps things. */
public record ShardDataConfig(JournalConfig journal, int openFilesMax, long tailBytesMax) {

    /** Larger rounds force no more bytes per second, and make whoever waits for the next one wait longer. */
    private static final int ROUND_BYTES_MAX = 4 << 20;

    /** From here on a segment's force of its own costs less than writing the bytes twice. */
    private static final int PLACED_BYTES_MIN = 256 << 10;

    /** A log writes to one file and is read from others meanwhile. */
    private static final int OPEN_FILES_MIN = 8;

    /** What each of several shards of a node may take. */
    ShardDataConfig share(int shards) {
        return new ShardDataConfig(journal, Math.max(OPEN_FILES_MIN, openFilesMax / shards), tailBytesMax / shards);
    }

    public static ShardDataConfig from(Configuration configuration, MemoryLimits memory) {
        int fileBytes = Math.toIntExact(configuration.get(StorageSettings.JOURNAL_FILE_BYTES));
        int roundBytes = Math.min(ROUND_BYTES_MAX, fileBytes / 4);
        int queueBytes = (int) Math.min(Integer.MAX_VALUE, memory.of(Share.JOURNAL));
        return new ShardDataConfig(
                new JournalConfig(fileBytes, roundBytes, Math.max(roundBytes, queueBytes), PLACED_BYTES_MIN),
                configuration.get(StorageSettings.OPEN_FILES_MAX),
                memory.of(Share.TAIL_CACHE));
    }
}
