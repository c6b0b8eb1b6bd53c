package io.mq.core.broker.compaction;

/** Counts the cleaner's work since the node started. Thread-safe. */
final class CleanerCounters {

    private long passes;
    private long readBytes;
    private long removedMessages;
    private long freedBytes;

    synchronized void passed() {
        passes++;
    }

    synchronized void read(long bytes) {
        readBytes += bytes;
    }

    /** @param bytes by how much the files have shrunk; negative if the survivors compress worse */
    synchronized void replaced(long messages, long bytes) {
        removedMessages += messages;
        freedBytes += Math.max(0, bytes);
    }

    synchronized CompactionStatus toStatus(long pendingBytes) {
        return new CompactionStatus(pendingBytes, passes, readBytes, removedMessages, freedBytes);
    }
}
