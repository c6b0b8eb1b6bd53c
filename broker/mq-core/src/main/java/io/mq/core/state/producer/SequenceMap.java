package io.mq.core.state.producer;

import io.mq.core.memory.Totals;
import io.mq.core.message.PartitionId;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The sequence state for each producer and partition. Secondary indexes allow a producer or a topic to be removed
 * without a full scan, which would stall active producers.
 *
 * <p>Any thread may call {@link #find}, {@link #contains}, {@link #hasProducer}, {@link #producersOf} and
 * the methods that count. All other methods are for the single thread that modifies the map.
 */
final class SequenceMap {

    private final Map<ProducerSequences.Key, ProducerSequences> byKey = new ConcurrentHashMap<>();

    /** An index of each producer's partitions, in sorted order. Invariant: no set is empty. */
    private final Map<Long, NavigableSet<PartitionId>> byProducer = new ConcurrentHashMap<>();

    /** An index of the keys by topic id. Invariant: no set is empty. */
    private final Map<Integer, Set<ProducerSequences.Key>> byTopic = new ConcurrentHashMap<>();

    /** The number of producers by topic id. A producer with several topics counts for the oldest. */
    private final Totals<Integer> producersByTopic = new Totals<>();

    /** Returns the sequence state for a key, or {@link ProducerSequences#NONE} if there is none. */
    ProducerSequences find(ProducerSequences.Key key) {
        return byKey.getOrDefault(key, ProducerSequences.NONE);
    }

    boolean contains(ProducerSequences.Key key) {
        return byKey.containsKey(key);
    }

    boolean hasProducer(long producerId) {
        return byProducer.containsKey(producerId);
    }

    Stream<Long> producersOf(int topicId) {
        return byTopic.getOrDefault(topicId, Set.of()).stream().map(ProducerSequences.Key::producerId);
    }

    int size() {
        return byKey.size();
    }

    int sizeOf(int topicId) {
        return byTopic.getOrDefault(topicId, Set.of()).size();
    }

    long producerCountOf(int topicId) {
        return producersByTopic.of(topicId);
    }

    private void countProducer(long producerId, int change) {
        NavigableSet<PartitionId> partitions = byProducer.get(producerId);
        if (partitions != null) {
            producersByTopic.add(partitions.first().topicId(), change);
        }
    }

    /** Returns the number of producers that have sequence state. */
    int producers() {
        return byProducer.size();
    }

    /** Returns the number of topics that have sequence state. */
    int topics() {
        return byTopic.size();
    }

    /** Returns a read-only view of all entries. */
    Map<ProducerSequences.Key, ProducerSequences> asMap() {
        return Collections.unmodifiableMap(byKey);
    }

    /** Returns a sorted view of the topic's partitions that have sequence state for a producer. */
    SortedSet<PartitionId> partitions(long producerId, int topicId) {
        return byProducer
                .getOrDefault(producerId, Collections.emptyNavigableSet())
                .subSet(new PartitionId(topicId, 0), true, new PartitionId(topicId, Integer.MAX_VALUE), true);
    }

    void put(ProducerSequences.Key key, ProducerSequences sequences) {
        if (byKey.put(key, sequences) == null) {
            countProducer(key.producerId(), -1);
            byProducer.computeIfAbsent(key.producerId(), id -> new TreeSet<>()).add(key.partition());
            countProducer(key.producerId(), 1);
            byTopic.computeIfAbsent(key.partition().topicId(), id -> ConcurrentHashMap.newKeySet(1))
                    .add(key);
        }
    }

    void clear() {
        byKey.clear();
        byProducer.clear();
        byTopic.clear();
        producersByTopic.clear();
    }

    /** Removes all of a producer's entries, passing each removed key to {@code removedKeys}. */
    void removeProducer(long producerId, Consumer<ProducerSequences.Key> removedKeys) {
        countProducer(producerId, -1);
        Set<PartitionId> removed = byProducer.remove(producerId);
        if (removed == null) {
            return;
        }
        for (PartitionId partition : removed) {
            ProducerSequences.Key key = new ProducerSequences.Key(producerId, partition);
            byKey.remove(key);
            remove(byTopic, partition.topicId(), key);
            removedKeys.accept(key);
        }
    }

    /** Removes all of a topic's entries, passing each removed key to {@code removedKeys}. */
    void removeTopic(int topicId, Consumer<ProducerSequences.Key> removedKeys) {
        Set<ProducerSequences.Key> removed = byTopic.remove(topicId);
        if (removed == null) {
            return;
        }
        for (ProducerSequences.Key key : removed) {
            byKey.remove(key);
            countProducer(key.producerId(), -1);
            remove(byProducer, key.producerId(), key.partition());
            countProducer(key.producerId(), 1);
            removedKeys.accept(key);
        }
    }

    private static <I, T, S extends Set<T>> void remove(Map<I, S> index, I owner, T element) {
        S elements = index.get(owner);
        elements.remove(element);
        if (elements.isEmpty()) {
            index.remove(owner);
        }
    }
}
