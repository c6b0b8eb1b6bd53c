package io.mq.client;

import io.mq.client.Commits.Pending;
import io.mq.proto.Committed;
import io.mq.proto.ConsumeCommit;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends commits on their partitions' open streams, and again on the next one if the answer was lost.
 *
 * <p>Confined to the loop.
 */
final class Committer {

    /** Where commits go. */
    interface Streams {

        /** The open stream that takes a partition's commits, or null. */
        ConsumeCall of(TopicPartition partition);

        /** Whether there is such a stream, or one will come in which the partition has the same generation. */
        boolean takeCommitsOf(TopicPartition partition);
    }

    private final ConsumerConfig config;
    private final Connection connection;
    private final ConsumerLock lock;
    private final Assignments assignments;
    private final Runnable settled;
    private final Commits commits = new Commits();

    private final Streams streams;

    private ClientLoop.Timer autoCommit = () -> {};
    private MqException closed;

    /** @param settled runs each time a commit was answered or given up */
    Committer(
            ConsumerConfig config,
            Connection connection,
            ConsumerLock lock,
            Assignments assignments,
            Streams streams,
            Runnable settled) {
        this.config = config;
        this.connection = connection;
        this.lock = lock;
        this.assignments = assignments;
        this.streams = streams;
        this.settled = settled;
    }

    void start() {
        config.autoCommit()
                .ifPresent(interval -> autoCommit = connection.loop().every(interval, this::commitProcessed));
    }

    /** @return the group's committed offset, which may be higher than the given one */
    CompletableFuture<Long> commit(AssignedPartition partition, long offset) {
        CompletableFuture<Long> outcome = new CompletableFuture<>();
        if (closed != null) {
            outcome.completeExceptionally(closed);
            return outcome;
        }
        Pending commit = new Pending(partition.partition, partition.generation, offset, outcome);
        lock.run(() -> partition.commitAsked = Math.max(partition.commitAsked, offset));
        commits.add(commit);
        send(commit);
        ClientLoop.Timer timeout = connection.loop().after(connection.deadline(), () -> {
            if (commits.remove(commit)) {
                fail(commit, Errors.outcomeUnknown(connection.deadline()));
                settled.run();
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
                    .build());
        }
    }

    /** Commits what the application has processed since the last commit. */
    void commitProcessed() {
        assignments.all().forEach(this::commitProcessed);
    }

    void commitProcessed(AssignedPartition partition) {
        long due = lock.get(() -> partition.processed > partition.commitAsked ? partition.processed : -1);
        if (due >= 0 && streams.takeCommitsOf(partition.partition)) {
            // A failure needs nothing here: the next commit covers the same messages.
            CompletableFuture<Long> unused = commit(partition, due);
        }
    }

    // ---- what the server says

    void answered(Committed answer) {
        Pending commit = commits.answered(answer);
        if (commit == null) {
            return;
        }
        if (answer.hasFailed()) {
            fail(commit, Errors.of(answer.getFailed()));
        } else {
            succeed(commit, answer.getCommittedOffset());
        }
        settled.run();
    }

    /** The partition was assigned again, under a new generation: sends the unanswered commits again. */
    void continued(TopicPartition partition, long generation) {
        commits.continued(partition, generation, streams.of(partition)).forEach(this::send);
    }

    /** The partition has a new stream in the same generation: sends the unanswered commits again. */
    void sendAgain(TopicPartition partition) {
        commits.notSentOn(partition, streams.of(partition)).forEach(this::send);
    }

    /** The partition was not assigned again: fails the commits that were sent on earlier streams. */
    void lost(TopicPartition partition) {
        failAll(commits.removeLost(partition, streams.of(partition)), Errors.partitionLost(partition));
        settled.run();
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
                .ifPresent(partition -> partition.commitAsked = partition.committed));
        commit.outcome.completeExceptionally(why);
    }

    // ---- what is pending

    boolean isIdle() {
        return commits.isEmpty();
    }

    boolean hasPending(AssignedPartition partition) {
        return commits.hasAnyOf(partition);
    }

    /** Sends nothing more, and fails the commits without an answer. */
    void close(MqException why) {
        closed = why;
        autoCommit.cancel();
        failAll(commits.drain(), why);
    }
}
