package io.mq.client.internal.consumer;

import io.mq.client.MqException;
import io.mq.client.TopicPartition;
import io.mq.client.internal.support.Errors;
import io.mq.proto.TransactionOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The offsets of one consumer that a transaction commits.
 *
 * <p>The server's generation check alone does not prevent duplicates. The consumer may have lost a partition and
 * regained it since it delivered the messages, and would then send the new generation. So the messages must also be
 * delivered and uncommitted under the current assignment.
 *
 * <p>Not thread-safe.
 */
public final class TransactedOffsets {

    /** The messages of one partition. */
    private static final class Range {
        final long from;
        long toExclusive;

        /** Whether the offsets went backwards, as they do when the partition is redelivered during the transaction. */
        boolean hasRepeats;

        /** The assignment under which the commit was sent, or null. */
        AssignedPartition sentUnder;

        Range(long from) {
            this.from = from;
        }
    }

    private final String group;
    private final ConsumerLock lock;
    private final Assignments assignments;
    private final Runnable restartStream;
    private final Map<TopicPartition, Range> ranges = new LinkedHashMap<>();

    public TransactedOffsets(String group, ConsumerLock lock, Assignments assignments, Runnable restartStream) {
        this.group = group;
        this.lock = lock;
        this.assignments = assignments;
        this.restartStream = restartStream;
    }

    public void add(TopicPartition partition, long offset) {
        Range range = ranges.computeIfAbsent(partition, key -> new Range(offset));
        range.hasRepeats |= offset < range.toExclusive;
        range.toExclusive = Math.max(range.toExclusive, offset + 1);
    }

    /**
     * Returns the offsets to send, and notes in the assignments that the server may commit them.
     *
     * @throws MqException {@code PARTITION_LOST} if a commit could process a message twice
     */
    public List<TransactionOffset> startCommit() {
        List<TransactionOffset> offsets = new ArrayList<>(ranges.size());
        lock.run(() -> ranges.forEach((name, range) -> {
            AssignedPartition partition = assignments
                    .find(name)
                    .filter(current -> !range.hasRepeats
                            && current.committed <= range.from
                            && range.toExclusive <= current.position)
                    .orElseThrow(() -> Errors.partitionLost(name));
            partition.commitRequested = Math.max(partition.commitRequested, range.toExclusive);
            range.sentUnder = partition;
            offsets.add(TransactionOffset.newBuilder()
                    .setTopic(name.topic())
                    .setConsumerGroup(group)
                    .setPartition(name.partition())
                    .setFirstOffset(range.from)
                    .setOffset(range.toExclusive)
                    .setGeneration(partition.generation)
                    .build());
        }));
        return offsets;
    }

    public void committed() {
        lock.run(() -> ranges.values().forEach(range -> {
            range.sentUnder.committed = Math.max(range.sentUnder.committed, range.toExclusive);
            range.sentUnder.processed = Math.max(range.sentUnder.processed, range.toExclusive);
        }));
    }

    /**
     * Makes the consumer continue at the committed offsets. This is also correct if the outcome is unknown: the new
     * assignment either reflects the commit or fences it.
     */
    public void rolledBack() {
        List<AssignedPartition> ahead = new ArrayList<>();
        lock.run(() -> ranges.forEach((name, range) -> assignments
                .find(name)
                .filter(current ->
                        Math.max(current.committed, range.from) < Math.min(current.position, range.toExclusive))
                .ifPresent(current -> {
                    if (current.revoked) {
                        // The next owner redelivers. Until then, no transaction may commit past these messages.
                        current.position = current.committed;
                        current.processed = current.committed;
                    } else {
                        ahead.add(current);
                    }
                })));
        ahead.forEach(assignments::abandon);
        if (!ahead.isEmpty()) {
            restartStream.run();
        }
    }
}
