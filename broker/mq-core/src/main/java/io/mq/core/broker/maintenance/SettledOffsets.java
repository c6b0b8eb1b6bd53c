package io.mq.core.broker.maintenance;

import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import io.mq.core.message.TopicConfig;
import io.mq.core.message.TopicSetting;
import io.mq.core.state.StateView;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.storage.SegmentLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds how far all groups have settled or committed the partitions of the topics with {@code delete_settled}. */
final class SettledOffsets {

    private final StateView state;

    /** The groups that have an offset in any partition of a topic, by topic id. Null until first needed. */
    private Map<Integer, List<String>> groupsByTopic;

    /** Creates an instance for one retention check. The state machine protects the groups that appear during it. */
    SettledOffsets(StateView state) {
        this.state = state;
    }

    /** Returns the offset before which the partition's messages may be deleted. */
    long of(Topic topic, PartitionId partition, SegmentLog log) {
        TopicConfig config = topic.config();
        if (partition.isSide() || !config.get(TopicSetting.DELETE_SETTLED).orElse(false)) {
            return 0;
        }
        List<String> groups = groupsOf(topic);
        if (config.get(TopicSetting.KEEP_UNSETTLED).orElse(false)
                && groups.stream().noneMatch(group -> state.settings(group).isQueue())) {
            return 0;
        }
        // A group has no offset yet in a partition that was just added, and will read it from the start.
        return groups.stream()
                .mapToLong(group ->
                        state.offset(group, partition).map(GroupOffset::offset).orElse(0L))
                .reduce(log.end(), Math::min);
    }

    private List<String> groupsOf(Topic topic) {
        if (groupsByTopic == null) {
            groupsByTopic = new HashMap<>();
            for (String group : state.groups()) {
                state.topicsOf(group)
                        .forEach(read -> groupsByTopic
                                .computeIfAbsent(read.id(), id -> new ArrayList<>())
                                .add(group));
            }
        }
        return groupsByTopic.getOrDefault(topic.id(), List.of());
    }
}
