package io.mq.core.journal;

/**
 * The size limits of a {@link FileJournal}, in bytes.
 *
 * @param fileBytes the size of each preallocated file, if the disk has enough space
 * @param groupCommitBytesMax the maximum size of a group commit, unless a single command is larger
 * @param queueBytesMax the maximum total size of the queued commands; further commands are refused
 * @param placedBytesMin if a group commit appends at least this much to a partition, the batches are fsynced into the
 *     segment and only their headers are journaled
 * @param freeBytesMin the free disk space below which publishing stops; spare files must not use it up
 */
public record JournalConfig(
        int fileBytes, int groupCommitBytesMax, int queueBytesMax, int placedBytesMin, long freeBytesMin) {

    public JournalConfig {
        if (groupCommitBytesMax > fileBytes / 2) {
            throw new IllegalArgumentException("a journal file of %d bytes must hold two group commits of %d bytes"
                    .formatted(fileBytes, groupCommitBytesMax));
        }
        if (queueBytesMax < groupCommitBytesMax) {
            throw new IllegalArgumentException("the journal's queue of %d bytes must hold a group commit of %d bytes"
                    .formatted(queueBytesMax, groupCommitBytesMax));
        }
    }

    /** Returns the maximum size of a command: the size of a journal file, minus the space for headers and markers. */
    public int commandBytesMax() {
        return fileBytes - JournalFile.HEADER_BYTES - 4 * JournalBlock.HEADER_BYTES;
    }
}
