package io.mq.core.broker;

import io.mq.core.checkpoint.IncomingRaftSnapshot;
import io.mq.core.file.Disk;
import io.mq.core.journal.FileJournal;
import io.mq.core.storage.SegmentRewrite;
import io.mq.core.storage.directory.DataDirectory;
import io.mq.core.storage.directory.ShardDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Frees the space that a start on a full disk needs, by giving up the files that hold no data of their own. */
final class DisposableFiles {

    /** Enough to unpack the application server, or for a checkpoint and the messages that recovery replays. */
    private static final long START_BYTES = 256L << 20;

    private DisposableFiles() {}

    /**
     * Must be called before any shard is opened.
     *
     * @return a message for the log, if space was freed
     */
    static Optional<String> releaseIfLow(DataDirectory directory, BrokerConfig config) throws IOException {
        long usableBytes = directory.usableBytes();
        if (usableBytes >= START_BYTES + config.data().journal().fileBytes()) {
            return Optional.empty();
        }
        Disk disk = directory.disk();
        disk.delete(directory.reserve());
        disk.deleteTree(directory.tierCache());
        for (ShardDirectory shard : DataDirectory.shards(disk, directory.root())) {
            FileJournal.releaseUnusedSpace(disk, shard.journal());
            deleteLeftovers(disk, shard);
        }
        // Some file systems reuse freed blocks only after their next commit.
        disk.forceDirectory(directory.root());
        long freedBytes = directory.usableBytes() - usableBytes;
        return freedBytes <= 0
                ? Optional.empty()
                : Optional.of(
                        "Only %d bytes were free in %s, so %d bytes of reserved space, caches and temporary files were released for the start"
                                .formatted(usableBytes, directory.root(), freedBytes));
    }

    private static void deleteLeftovers(Disk disk, ShardDirectory shard) throws IOException {
        disk.deleteTree(shard.outgoing());
        // An accepted Raft snapshot may already have replaced the shard's segments.
        if (!IncomingRaftSnapshot.isAccepted(shard)) {
            disk.deleteTree(shard.incoming());
        }
        for (Path topic : shard.topicDirectories()) {
            for (Path log : disk.list(topic)) {
                for (Path file : disk.list(log)) {
                    if (SegmentRewrite.isLeftover(file)) {
                        disk.delete(file);
                    }
                }
            }
        }
    }
}
