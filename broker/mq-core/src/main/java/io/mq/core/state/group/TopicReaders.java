package io.mq.core.state.group;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks, for each topic, the groups that have offsets in it and the number of those offsets. Modified only by the state machine
 * thread; any thread may read.
 */
public final class TopicReaders {

    /** The number of offsets, by topic id and group. */
    private final Map<Integer, Map<String, Integer>> readersByTopic = new ConcurrentHashMap<>();

    private final Map<Integer, Integer> offsetsByTopic = new ConcurrentHashMap<>();

    TopicReaders() {}

    /** @param change 1 for an added offset, or -1 for a removed one */
    void count(GroupOffset offset, int change) {
        int topicId = offset.partition().topicId();
        add(offsetsByTopic, topicId, change);
        add(readersByTopic.computeIfAbsent(topicId, first -> new ConcurrentHashMap<>(1)), offset.group(), change);
        readersByTopic.remove(topicId, Map.of());
    }

    private static <K> void add(Map<K, Integer> counts, K key, int change) {
        counts.merge(key, change, (a, b) -> a + b == 0 ? null : a + b);
    }

    /** Returns a read-only view of the groups that have offsets in a topic. */
    public Set<String> of(int topicId) {
        return Collections.unmodifiableSet(
                readersByTopic.getOrDefault(topicId, Map.of()).keySet());
    }

    public boolean reads(String group, int topicId) {
        return of(topicId).contains(group);
    }

    /** Returns how many offsets the topic's groups lack, if this shard has the given number of its partitions. */
    public long missingOffsets(int topicId, int partitions) {
        long complete = (long) of(topicId).size() * partitions;
        return Math.max(0, complete - offsetsByTopic.getOrDefault(topicId, 0));
    }

    void clear() {
        readersByTopic.clear();
        offsetsByTopic.clear();
    }
}
