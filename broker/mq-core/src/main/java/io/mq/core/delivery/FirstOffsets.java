package io.mq.core.delivery;

import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.StateView;
import io.mq.core.storage.SegmentLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes where a consumer group starts in the partitions that it has no offset for yet. A start offset is never
 * beyond the log end at the time this object was created, so later messages are never skipped.
 */
public final class FirstOffsets {

    private final StateView state;
    private final String group;
    private final Topic topic;
    private final StartPosition start;

    /** The log end of each partition when this object was created. */
    private final Map<PartitionId, Long> ends = new HashMap<>();

    /** The offsets already resolved for {@link #start}, so that {@link #find} can continue after a cache miss. */
    private final Map<PartitionId, Long> resolved = new HashMap<>();

    /** @param start the start position to use if the group has no offset in any partition of the topic */
    public FirstOffsets(StateView state, String group, Topic topic, StartPosition start) {
        this.state = state;
        this.group = group;
        this.topic = topic;
        this.start = start;
        partitions()
                .forEach(partition -> ends.put(
                        partition, state.log(partition).map(SegmentLog::end).orElse(0L)));
    }

    private Stream<PartitionId> partitions() {
        return IntStream.range(0, topic.partitions()).mapToObj(topic::partition);
    }

    /** Returns the partitions in which the group has no offset, according to this node's state. */
    public Set<PartitionId> missing() {
        return partitions()
                .filter(partition -> state.offset(group, partition).isEmpty())
                .collect(Collectors.toSet());
    }

    public int resolvedCount() {
        return resolved.size();
    }

    /** Returns the start offset for each {@linkplain #missing missing} partition. May block on the disk. */
    public Map<PartitionId, Long> find() throws IOException {
        Set<PartitionId> missing = missing();
        // A new group gets offsets in all partitions at once. If only some partitions lack an offset, those partitions
        // were added later and must be read from the beginning.
        boolean isNewGroup = missing.size() == topic.partitions();
        Map<PartitionId, Long> offsets = new TreeMap<>();
        for (PartitionId partition : missing) {
            SegmentLog log = state.requireLog(topic, partition);
            if (isNewGroup && !resolved.containsKey(partition)) {
                resolved.put(partition, start.resolve(log));
            }
            long offset = isNewGroup ? resolved.get(partition) : log.start();
            offsets.put(partition, Math.min(offset, ends.get(partition)));
        }
        return offsets;
    }
}
