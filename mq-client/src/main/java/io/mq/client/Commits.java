package io.mq.client;

import io.mq.proto.Committed;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The commits that wait for the server's answer. Confined to the loop.
 */
final class Commits {

    /** A commit without an answer. Its generation changes when the same consumer is assigned the partition again. */
    static final class Pending {
        final TopicPartition partition;
        final long offset;
        final CompletableFuture<Long> outcome;
        long generation;

        /** The stream on which it was sent last, and which may still answer it. */
        ConsumeCall sentOn;

        Pending(TopicPartition partition, long generation, long offset, CompletableFuture<Long> outcome) {
            this.partition = partition;
            this.generation = generation;
            this.offset = offset;
            this.outcome = outcome;
        }
    }

    private final List<Pending> pending = new ArrayList<>();

    void add(Pending commit) {
        pending.add(commit);
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    boolean hasAnyOf(AssignedPartition partition) {
        return pending.stream()
                .anyMatch(commit ->
                        commit.partition.equals(partition.partition) && commit.generation == partition.generation);
    }

    /** The commit that this answers, which is then no longer pending; or null. */
    Pending answered(Committed answer) {
        TopicPartition partition = new TopicPartition(answer.getTopic(), answer.getPartition());
        for (Iterator<Pending> all = pending.iterator(); all.hasNext(); ) {
            Pending commit = all.next();
            if (commit.partition.equals(partition)
                    && commit.generation == answer.getGeneration()
                    && commit.offset == answer.getOffset()) {
                all.remove();
                return commit;
            }
        }
        return null;
    }

    /** Returns the partition's commits of earlier streams, now of this generation, to be sent again on this stream. */
    List<Pending> continued(TopicPartition partition, long generation, ConsumeCall stream) {
        List<Pending> continued = notSentOn(partition, stream);
        continued.forEach(commit -> commit.generation = generation);
        return continued;
    }

    /** Removes the partition's commits that were sent on an earlier stream: this one will not answer them. */
    List<Pending> removeLost(TopicPartition partition, ConsumeCall stream) {
        List<Pending> lost = notSentOn(partition, stream);
        pending.removeAll(lost);
        return lost;
    }

    /** @param stream null where none is open */
    List<Pending> notSentOn(TopicPartition partition, ConsumeCall stream) {
        return pending.stream()
                .filter(commit -> commit.partition.equals(partition) && (stream == null || commit.sentOn != stream))
                .toList();
    }

    boolean remove(Pending commit) {
        return pending.remove(commit);
    }

    List<Pending> drain() {
        List<Pending> all = List.copyOf(pending);
        pending.clear();
        return all;
    }
}
