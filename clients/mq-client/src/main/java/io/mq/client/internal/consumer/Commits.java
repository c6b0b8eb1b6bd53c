package io.mq.client.internal.consumer;

import io.mq.client.TopicPartition;
import io.mq.client.internal.stream.ConsumeCall;
import io.mq.proto.Committed;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The offset commits that are waiting for a response from the server. Confined to the event loop. */
final class Commits {

    /**
     * A commit that has no response yet. Its generation is updated if the partition is assigned to this consumer again.
     */
    static final class Pending {
        final TopicPartition partition;
        final long offset;
        final CompletableFuture<Long> outcome;
        long generation;

        /** The stream on which the commit was last sent. A response can arrive only on that stream. */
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

    /** Removes and returns the pending commit that matches this response. Returns null if there is none. */
    Pending removeMatching(Committed response) {
        TopicPartition partition = new TopicPartition(response.getTopic(), response.getPartition());
        for (Iterator<Pending> all = pending.iterator(); all.hasNext(); ) {
            Pending commit = all.next();
            if (commit.partition.equals(partition)
                    && commit.generation == response.getGeneration()
                    && commit.offset == response.getOffset()) {
                all.remove();
                return commit;
            }
        }
        return null;
    }

    /**
     * Returns the partition's pending commits that have not been sent on {@code stream}, for the caller to resend. Also
     * sets their generation to {@code generation}.
     */
    List<Pending> continued(TopicPartition partition, long generation, ConsumeCall stream) {
        List<Pending> continued = notSentOn(partition, stream);
        continued.forEach(commit -> commit.generation = generation);
        return continued;
    }

    /** Removes and returns the partition's commits from earlier streams, which will never get a response. */
    List<Pending> removeLost(TopicPartition partition, ConsumeCall stream) {
        List<Pending> lost = notSentOn(partition, stream);
        pending.removeAll(lost);
        return lost;
    }

    /**
     * Returns the partition's pending commits that were not sent on {@code stream}.
     *
     * @param stream the open stream, or null if there is none
     */
    List<Pending> notSentOn(TopicPartition partition, ConsumeCall stream) {
        return pending.stream()
                .filter(commit -> commit.partition.equals(partition) && (stream == null || commit.sentOn != stream))
                .toList();
    }

    boolean isUnsent(Pending commit) {
        return commit.sentOn == null && pending.contains(commit);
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
