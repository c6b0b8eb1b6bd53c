package io.mq.cli.backup;

import io.mq.cli.message.PartitionAndOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Translates saved offsets. Restored messages are renumbered from 0 without gaps, so a new offset is the number of saved
 * messages below the old one. Only the offsets that were {@linkplain #watch watched} take memory.
 */
final class RestoredOffsets {

    private final Map<Long, Partition> partitions = new HashMap<>();

    private static final class Partition {
        final Queue<Long> ahead = new PriorityQueue<>();
        final Map<Long, Long> passed = new HashMap<>();
        long messages;
    }

    private Partition partition(long number) {
        return partitions.computeIfAbsent(number, first -> new Partition());
    }

    /** Must be called before the partition's messages are counted. */
    void watch(long partition, long savedOffset) {
        partition(partition).ahead.add(savedOffset);
    }

    void count(PartitionAndOffset saved) {
        Partition partition = partition(saved.partition());
        while (!partition.ahead.isEmpty() && partition.ahead.element() <= saved.offset()) {
            partition.passed.put(partition.ahead.remove(), partition.messages);
        }
        partition.messages++;
    }

    /** Returns the new value of a watched offset, once all messages have been counted. */
    long of(long partition, long savedOffset) {
        return partition(partition).passed.getOrDefault(savedOffset, partition(partition).messages);
    }
}
