package io.mq.core.state.group;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts, for each topic, the groups that have offsets in it and those offsets. Modified only by the state machine
 * thread; any thread may read.
 */
public final class TopicReaders {

    private record Reader(String group, int topicId) {}

    private final Map<Reader, Integer> offsetsByReader = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> groupsByTopic = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> offsetsByTopic = new ConcurrentHashMap<>();

    TopicReaders() {}

    /** @param change 1 for an added offset, or -1 for a removed one */
    void count(GroupOffset offset, int change) {
        int topicId = offset.partition().topicId();
        add(offsetsByTopic, topicId, change);
        if (add(offsetsByReader, new Reader(offset.group(), topicId), change) == Math.max(0, change)) {
            add(groupsByTopic, topicId, change);
        }
    }

    private static <K> int add(Map<K, Integer> counts, K key, int change) {
        Integer sum = counts.merge(key, change, (a, b) -> a + b == 0 ? null : a + b);
        return sum == null ? 0 : sum;
    }

    public boolean reads(String group, int topicId) {
        return offsetsByReader.containsKey(new Reader(group, topicId));
    }

    /** Returns how many offsets the topic's groups lack, if this shard has the given number of its partitions. */
    public long missingOffsets(int topicId, int partitions) {
        long complete = (long) groupsByTopic.getOrDefault(topicId, 0) * partitions;
        return Math.max(0, complete - offsetsByTopic.getOrDefault(topicId, 0));
    }

    void clear() {
        offsetsByReader.clear();
        groupsByTopic.clear();
        offsetsByTopic.clear();
    }
}
