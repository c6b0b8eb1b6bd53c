package io.mq.core.state.table;

import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.storage.LogState;
import io.mq.core.storage.SegmentLog;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The logs whose files a checkpoint must fsync or delete.
 *
 * @param changed the modified logs, which must be fsynced before the checkpoint is saved
 * @param deleted the deleted topics by id, whose files are removed after the checkpoint is saved
 */
public record LogFiles(Map<PartitionId, ChangedLog> changed, Map<Integer, DeletedTopic> deleted) {

    public static final LogFiles NONE = new LogFiles(Map.of(), Map.of());

    /** A modified log, and the state that the checkpoint records for it. */
    public record ChangedLog(SegmentLog log, LogState state) {}

    /** A deleted topic whose files have not been removed yet. */
    public record DeletedTopic(Topic topic, Collection<SegmentLog> logs) {}

    /** Merges these logs with those of a later checkpoint, so that a single checkpoint can cover both. */
    public LogFiles followedBy(LogFiles later) {
        Map<PartitionId, ChangedLog> allChanged = new HashMap<>(changed);
        allChanged.keySet().removeIf(partition -> later.deleted.containsKey(partition.topicId()));
        allChanged.putAll(later.changed);
        Map<Integer, DeletedTopic> allDeleted = new HashMap<>(deleted);
        allDeleted.putAll(later.deleted);
        return new LogFiles(allChanged, allDeleted);
    }
}
