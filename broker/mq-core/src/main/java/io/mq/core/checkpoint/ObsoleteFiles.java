package io.mq.core.checkpoint;

import io.mq.core.state.ShardState;
import io.mq.core.state.table.LogFiles;
import io.mq.core.state.table.LogFiles.ChangedLog;
import io.mq.core.state.table.LogFiles.DeletedTopic;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.directory.ShardDirectory;
import io.mq.core.task.Action;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Deletes the files whose deletion a checkpoint has recorded. A failure affects only its own log or topic, and the next
 * checkpoint tries again. Guarded by the {@link Checkpointer}, except for {@link #requireNoFailure}.
 */
final class ObsoleteFiles {

    private static final Logger LOG = System.getLogger(ObsoleteFiles.class.getName());

    private final ShardDirectory directory;

    /** The deletions to do, by log or directory. */
    private final Map<Object, Action> pending = new LinkedHashMap<>();

    private volatile IOException failure;

    ObsoleteFiles(ShardDirectory directory) {
        this.directory = directory;
    }

    void add(LogFiles saved) {
        for (ChangedLog changed : saved.changed().values()) {
            pending.put(changed.log(), () -> {
                changed.log().checkpointed(changed.state());
                changed.log().deleteObsolete();
            });
        }
        for (DeletedTopic deleted : saved.deleted().values()) {
            deleted.logs().forEach(log -> pending.put(log, log::delete));
            addTree(directory.topic(deleted.topic()));
        }
    }

    void add(SegmentLog log) {
        pending.putIfAbsent(log, log::deleteObsolete);
    }

    /** Adds what a crash after a checkpoint left behind. A directory stays unless the state records its deletion. */
    void addLeftovers(ShardState state) throws IOException {
        state.logs().all().forEach(this::add);
        for (Path path : directory.topicDirectories()) {
            if (ShardDirectory.topicIdOf(path).stream().anyMatch(state::hasDeleted)) {
                LOG.log(Level.INFO, "Deleting {0}, whose topic was deleted", path);
                addTree(path);
            }
        }
    }

    private void addTree(Path path) {
        pending.put(path, () -> directory.deleteTree(path));
    }

    void deleteAll() {
        pending.values().removeIf(this::tryRun);
        if (pending.isEmpty()) {
            failure = null;
        }
    }

    private boolean tryRun(Action deletion) {
        try {
            deletion.run();
            return true;
        } catch (IOException e) {
            failure = e;
            return false;
        }
    }

    /** Forgets all deletions, because a Raft snapshot has put other files at the same paths. */
    void clear() {
        pending.clear();
    }

    void requireNoFailure() throws IOException {
        IOException last = failure;
        if (last != null) {
            throw new IOException(last + "; check the permissions and the disk", last);
        }
    }
}
