package io.mq.client.internal.consumer;

import io.mq.client.ConsumerConfig;
import io.mq.client.MqException;
import io.mq.client.TopicPartition;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.consumer.Commits.Pending;
import io.mq.client.internal.stream.ConsumeCall;
import io.mq.client.internal.support.Errors;
import io.mq.proto.Committed;
import io.mq.proto.ConsumeCommit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends a consumer's offset commits. If a stream is lost before the response arrives, the commit is resent on the next
 * stream. A commit that fails because of a leader change is resent too.
 *
 * <p>Confined to the event loop.
 */
public final class Committer {

    /** About as long as a leadership transfer takes. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** Finds the stream on which a partition's commits are sent. */
    interface Streams {

        /** Returns the open stream for the partition's commits, or null if there is none. */
        ConsumeCall of(TopicPartition partition);

        /**
         * Returns whether it is worth starting a commit for the partition now. This is true if the partition's stream
         * is open. It is also true while a per-shard stream reconnects: the partition keeps its generation, so the
         * commit can be sent afterwards.
         */
        boolean canCommit(TopicPartition partition);
    }

    private final ConsumerConfig config;
    private final Connection connection;
    private final ConsumerLock lock;
    private final Assignments assignments;
    private final Runnable onCommitCompleted;
    private final Commits commits = new Commits();

    private final Streams streams;

    private ClientLoop.Timer autoCommit = () -> {};
    private MqException closed;

    /**
     * Creates a committer.
     *
     * @param onCommitCompleted runs whenever a commit succeeds, fails or times out
     */
    Committer(
            ConsumerConfig config,
            Connection connection,
            ConsumerLock lock,
            Assignments assignments,
            Streams streams,
            Runnable onCommitCompleted) {
        this.config = config;
        this.connection = connection;
        this.lock = lock;
        this.assignments = assignments;
        this.streams = streams;
        this.onCommitCompleted = onCommitCompleted;
    }

    void start() {
        config.autoCommit()
                .ifPresent(interval -> autoCommit = connection.loop().every(interval, this::commitProcessed));
    }

    /**
     * Commits an offset for the partition.
     *
     * @return the group's committed offset, which may be higher than {@code offset}
     */
    public CompletableFuture<Long> commit(AssignedPartition partition, long offset) {
        CompletableFuture<Long> outcome = new CompletableFuture<>();
        if (closed != null) {
            outcome.completeExceptionally(closed);
            return outcome;
        }
        Pending commit = new Pending(partition.partition, partition.generation, offset, outcome);
        lock.run(() -> partition.commitRequested = Math.max(partition.commitRequested, offset));
        commits.add(commit);
        if (streams.of(commit.partition) != null && assignments.isSuspended(commit.partition)) {
            // A new stream fences the old generation. It usually assigns the partition again at once, which sends the
            // commit. If another member has the partition, the refusal must still arrive before the deadline.
            sendLater(commit, connection.deadline().dividedBy(4));
        } else {
            send(commit);
        }
        ClientLoop.Timer timeout = connection.loop().after(connection.deadline(), () -> {
            if (commits.remove(commit)) {
                fail(commit, Errors.commitUnconfirmed(connection.deadline()));
                onCommitCompleted.run();
            }
        });
        return outcome.whenComplete((done, failure) -> connection.loop().execute(timeout::cancel));
    }

    private void send(Pending commit) {
        ConsumeCall stream = streams.of(commit.partition);
        if (stream != null) {
            commit.sentOn = stream;
            stream.send(ConsumeCommit.newBuilder()
                    .setTopic(commit.partition.topic())
                    .setPartition(commit.partition.partition())
                    .setOffset(commit.offset)
                    .setGeneration(commit.generation)
                    .setReceivedEarlier(isAheadOfStream(commit))
                    .build());
        }
    }

    /** Returns whether the application got the commit's messages before a reconnect, and they are still being resent. */
    private boolean isAheadOfStream(Pending commit) {
        return lock.get(() -> assignments
                .find(commit.partition)
                .filter(partition -> commit.offset > partition.expected && commit.offset <= partition.position)
                .isPresent());
    }

    /** Commits the offsets that the application has processed since the last commit. */
    public void commitProcessed() {
        assignments.all().forEach(this::commitProcessed);
    }

    void commitProcessed(AssignedPartition partition) {
        long due = lock.get(() -> partition.processed > partition.commitRequested ? partition.processed : -1);
        if (due >= 0 && streams.canCommit(partition.partition)) {
            // A failure can be ignored, because the next commit covers the same messages.
            var _ = commit(partition, due);
        }
    }

    // ---- events from the server

    void onResponse(Committed response) {
        Pending commit = commits.removeMatching(response);
        if (commit == null) {
            return;
        }
        if (response.hasFailed()) {
            retryOrFail(commit, Errors.of(response.getFailed()));
        } else {
            succeed(commit, response.getCommittedOffset());
        }
        onCommitCompleted.run();
    }

    private void retryOrFail(Pending commit, MqException why) {
        if (!Errors.isFailover(why) && !why.isOutcomeUnknown()) {
            fail(commit, why);
            return;
        }
        commit.sentOn = null;
        commits.add(commit);
        sendLater(commit, RETRY_DELAY);
    }

    private void sendLater(Pending commit, Duration delay) {
        ClientLoop.Timer _ = connection.loop().after(delay, () -> {
            if (commits.isUnsent(commit)) {
                send(commit);
            }
        });
    }

    /** Resends the pending commits after the partition was assigned again under a new generation. */
    void continued(TopicPartition partition, long generation) {
        commits.continued(partition, generation, streams.of(partition)).forEach(this::send);
    }

    /**
     * Resends the partition's pending commits after its per-shard stream has reconnected. The generation is unchanged.
     */
    void sendAgain(TopicPartition partition) {
        commits.notSentOn(partition, streams.of(partition)).forEach(this::send);
    }

    /**
     * Called when this consumer has lost the partition. Fails the partition's pending commits, except those that were
     * sent on the current stream.
     */
    void lost(TopicPartition partition) {
        failAll(commits.removeLost(partition, streams.of(partition)), Errors.partitionLost(partition));
        onCommitCompleted.run();
    }

    // ---- outcomes

    private void succeed(Pending commit, long committed) {
        lock.run(() -> assignments
                .find(commit.partition)
                .filter(partition -> partition.generation == commit.generation)
                .ifPresent(partition -> partition.committed = Math.max(partition.committed, committed)));
        commit.outcome.complete(committed);
    }

    private void failAll(List<Pending> all, MqException why) {
        all.forEach(commit -> fail(commit, why));
    }

    private void fail(Pending commit, MqException why) {
        lock.run(() -> assignments
                .find(commit.partition)
                .filter(partition -> !why.isOutcomeUnknown())
                .ifPresent(partition -> partition.commitRequested = partition.committed));
        commit.outcome.completeExceptionally(why);
    }

    // ---- pending commits

    boolean isIdle() {
        return commits.isEmpty();
    }

    boolean hasPending(AssignedPartition partition) {
        return commits.hasAnyOf(partition);
    }

    /** Stops committing, and fails all pending commits. */
    void close(MqException why) {
        closed = why;
        autoCommit.cancel();
        failAll(commits.drain(), why);
    }
}
