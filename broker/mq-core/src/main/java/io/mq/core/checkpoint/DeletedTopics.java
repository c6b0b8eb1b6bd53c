package io.mq.core.checkpoint;

import io.mq.core.state.LogFiles.DeletedTopic;
import io.mq.core.state.ShardState;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.ShardDirectory;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;

/** Deletes the files of deleted topics, after a checkpoint has recorded the deletion. */
final class DeletedTopics {

    private static final Logger LOG = System.getLogger(DeletedTopics.class.getName());

    private final ShardDirectory directory;

    DeletedTopics(ShardDirectory directory) {
        this.directory = directory;
    }

    void delete(DeletedTopic deleted) throws IOException {
        for (SegmentLog log : deleted.logs()) {
            log.delete();
        }
        directory.deleteTree(directory.topic(deleted.topic()));
    }

    /**
     * Removes the directories of deleted topics that a crash left behind. A directory is kept unless the state records
     * its topic's deletion.
     */
    void deleteLeftovers(ShardState state) throws IOException {
        for (Path path : directory.topicDirectories()) {
            if (ShardDirectory.topicIdOf(path).stream().anyMatch(state::hasDeleted)) {
                LOG.log(Level.INFO, "Deleting {0}, whose topic was deleted", path);
                directory.deleteTree(path);
            }
        }
    }
}
