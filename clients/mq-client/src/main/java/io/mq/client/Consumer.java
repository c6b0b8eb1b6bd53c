package io.mq.client;

import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.Unary;
import io.mq.client.internal.consumer.AssignedPartition;
import io.mq.client.internal.consumer.AssignmentEvent;
import io.mq.client.internal.consumer.Assignments;
import io.mq.client.internal.consumer.ConsumeSession;
import io.mq.client.internal.consumer.ConsumerEvents;
import io.mq.client.internal.consumer.ConsumerLock;
import io.mq.client.internal.consumer.ListenerDispatcher;
import io.mq.client.internal.consumer.ListenerScheduler;
import io.mq.client.internal.consumer.ReadyPartitions;
import io.mq.client.internal.consumer.ReceiveBuffer;
import io.mq.client.internal.consumer.TransactedOffsets;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Waiting;
import io.mq.client.internal.tracing.Tracing;
import io.mq.proto.SeekRequest;
import io.mq.proto.SeekResponse;
import io.mq.proto.SoughtPartition;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Reads messages from topics, either as a member of a consumer group or alone. Receive messages by calling
 * {@link #poll} or {@link #pollBatches}, or by registering a listener with {@link #listen}. A consumer that has a
 * listener cannot be polled.
 *
 * <p><b>Delivery.</b> Delivery is at least once, and in order within a partition. Uncommitted messages are redelivered
 * to the partition's next owner. After a reconnect, the consumer resumes after the last message that it delivered. If
 * another consumer owned the partition in the meantime, or a seek moved the group, the consumer calls
 * {@link RebalanceListener#lost} and delivery restarts at the committed offset.
 *
 * <p><b>Commits.</b> By default, the consumer commits processed messages periodically, when a partition is revoked, and
 * on close. The messages of a poll count as processed when the next poll begins. A listener's message counts as
 * processed when the listener returns. Closing does not count as a poll, so call {@link #commitSync()} first to commit
 * the messages of the last poll.
 *
 * <p><b>Threads.</b> Only one thread may poll at a time. All other methods are thread-safe. The connection stays alive
 * between polls. If the application stops polling, revoked partitions do not move to their next owner until the
 * server's release timeout expires.
 *
 * <p><b>Failure.</b> The consumer reconnects indefinitely. After a fatal error, for example when another consumer takes
 * over its id, the consumer stops, and polls, commits and seeks throw an {@link MqException} with the cause. An
 * application with a listener learns of the error from {@link #ended}.
 */
public final class Consumer implements AutoCloseable {

    private static final Duration IDLE_CHECK = Duration.ofMillis(5);

    private final ConsumerConfig config;
    private final Connection connection;
    private final ConsumerLock lock = new ConsumerLock();
    private final Assignments assignments;
    private final ReceiveBuffer buffer;
    private final ListenerScheduler listenerScheduler;
    private final ConsumeSession session;
    private final ConsumerEvents events;
    private final ReentrantLock polling = new ReentrantLock();
    private final Tracing tracing;
    private final Runnable onClose;
    private volatile ListenerDispatcher dispatcher;

    private Consumer(ConsumerConfig config, Connection connection, Tracing tracing, Runnable onClose) {
        this.config = config;
        this.connection = connection;
        ReadyPartitions readyQueue = new ReadyPartitions();
        this.assignments = new Assignments(config, lock, readyQueue);
        this.buffer = new ReceiveBuffer(lock, assignments, readyQueue);
        this.listenerScheduler = new ListenerScheduler(lock, assignments, readyQueue);
        this.session = new ConsumeSession(config, connection, lock, assignments, buffer);
        this.events = new ConsumerEvents(config, connection, assignments, session);
        this.tracing = tracing;
        this.onClose = onClose;
    }

    static Consumer open(ConsumerConfig config, Connection client, Tracing tracing, Runnable onClose) {
        Connection connection = client.forConsumers(coordinatorKey(config));
        Consumer consumer = new Consumer(config, connection, tracing, onClose);
        try {
            Waiting.on(consumer.session.start(), consumer.waitMax(), "open the first stream");
        } catch (MqException e) {
            connection.loop().execute(() -> consumer.session.shutDown(e));
            throw e;
        }
        return consumer;
    }

    /**
     * Returns the name that is hashed to choose this consumer's coordinator node. This is the group's name or, for a
     * consumer without a group, the name of its first topic.
     */
    private static String coordinatorKey(ConsumerConfig config) {
        return config.group().orElse(config.topics().get(0));
    }

    /**
     * Returns the next messages, waiting up to {@code atMost} for at least one to arrive. One call returns at most
     * {@link ConsumerConfig#pollMessagesMax} messages. The call marks the messages of the previous poll as processed.
     *
     * @return the messages, in offset order within each partition; empty if the wait timed out or was interrupted
     * @throws MqException if the consumer is closed or has failed, or if a received batch is corrupt. A corrupt batch
     *     is fetched again, so polling can continue.
     * @throws IllegalStateException if the consumer has a listener, or another thread is polling
     */
    public List<ConsumedMessage> poll(Duration atMost) {
        List<ConsumedMessage> messages = new ArrayList<>();
        for (ConsumedBatch batch : pollBatches(atMost)) {
            batch.forEach(messages::add);
        }
        return messages;
    }

    /**
     * Like {@link #poll}, but returns whole batches. This is cheaper for many small messages, because a message object
     * is created only when it is accessed.
     */
    public List<ConsumedBatch> pollBatches(Duration atMost) {
        if (dispatcher != null) {
            throw new IllegalStateException("cannot poll a consumer that has a listener");
        }
        if (!polling.tryLock()) {
            throw new IllegalStateException("another thread is already polling");
        }
        try {
            assignments.markDeliveredProcessed();
            return tracing.poll(config, () -> collect(atMost));
        } finally {
            polling.unlock();
        }
    }

    private List<ConsumedBatch> collect(Duration atMost) {
        List<ConsumedBatch> batches = new ArrayList<>();
        long left = atMost.toNanos();
        while (true) {
            handleEvents();
            takeUpTo(config.pollMessagesMax(), batches);
            // Grant the server new credit even if this poll has found no messages. The poll may have skipped duplicate
            // batches, and those used up credit too.
            session.renewCredit();
            if (!batches.isEmpty()) {
                return batches;
            }
            assignments.requireOpen();
            if (left <= 0) {
                return batches;
            }
            left = await(left);
        }
    }

    private long await(long nanos) {
        try {
            return assignments.awaitChange(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    private void handleEvents() {
        AssignmentEvent event = assignments.pollEvent();
        while (event != null) {
            events.handle(event);
            event = assignments.pollEvent();
        }
    }

    private void takeUpTo(int messagesMax, List<ConsumedBatch> batches) {
        int left = messagesMax;
        try {
            ConsumedBatch batch = buffer.take(left);
            while (batch != null) {
                batches.add(batch);
                left -= batch.count();
                batch = left == 0 ? null : buffer.take(left);
            }
        } catch (MqException e) {
            connection.loop().execute(() -> session.refetchDropped("received corrupt data"));
            if (batches.isEmpty()) {
                throw e;
            }
        }
    }

    /**
     * Delivers all further messages to the listener. This method returns immediately, and the consumer can no longer be
     * polled.
     *
     * @throws IllegalStateException if the consumer already has a listener
     */
    public void listen(MessageListener listener) {
        polling.lock();
        try {
            if (dispatcher != null) {
                throw new IllegalStateException("this consumer already has a listener");
            }
            MessageListener traced = tracing.wrap(config, listener);
            dispatcher =
                    new ListenerDispatcher(traced, listenerScheduler, assignments, buffer, session, connection, events);
        } finally {
            polling.unlock();
        }
        dispatcher.start();
    }

    // ---- commits

    /**
     * Commits all messages that polls have returned so far. If the consumer has a listener, commits all messages that
     * the listener has finished.
     *
     * @return a future that fails with an {@link MqException} if any partition could not be committed
     * @throws IllegalStateException if the consumer has no group
     */
    public CompletableFuture<Void> commitAsync() {
        requireGroup();
        boolean isListening = dispatcher != null;
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (AssignedPartition partition : assignments.all()) {
            lock.run(() -> {
                long offset = isListening ? partition.processed : partition.position;
                if (offset > partition.committed) {
                    offsets.put(partition.partition, offset);
                }
            });
        }
        return commitAsync(offsets);
    }

    /**
     * Commits the given offsets. Each is the offset of the <em>next</em> message to read, which is the last processed
     * offset plus one.
     *
     * @return a future that fails with an {@link MqException} if any offset could not be committed. The reason is
     *     {@code PARTITION_LOST} if this consumer does not own the partition, and {@code COMMIT_FENCED} if the messages
     *     were delivered before a seek.
     * @throws IllegalStateException if the consumer has no group
     */
    public CompletableFuture<Void> commitAsync(Map<TopicPartition, Long> offsets) {
        requireGroup();
        Map<TopicPartition, Long> asked = Map.copyOf(offsets);
        CompletableFuture<Void> outcome = new CompletableFuture<>();
        CompletableFuture<Void> exposed = connection.callbacks().expose(outcome);
        // Ending a span runs the application's span processors, so it must not happen on the event loop.
        tracing.commit(config, asked.keySet(), exposed);
        connection.loop().execute(() -> {
            List<CompletableFuture<Long>> commits = new ArrayList<>();
            asked.forEach((partition, offset) -> commits.add(assignments
                    .find(partition)
                    .map(known -> session.committer().commit(known, offset))
                    .orElseGet(() -> CompletableFuture.failedFuture(Errors.partitionLost(partition)))));
            CompletableFuture<Void> _ = CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new))
                    .whenComplete((done, failure) -> {
                        if (failure == null) {
                            outcome.complete(null);
                        } else {
                            outcome.completeExceptionally(Errors.of(failure));
                        }
                    });
        });
        return exposed;
    }

    /** Like {@link #commitAsync()}, but waits for the result and throws an {@link MqException} on failure. */
    public void commitSync() {
        Waiting.on(commitAsync(), waitMax(), "commit");
    }

    /** Like {@link #commitAsync(Map)}, but waits for the result and throws an {@link MqException} on failure. */
    public void commitSync(Map<TopicPartition, Long> offsets) {
        Waiting.on(commitAsync(offsets), waitMax(), "commit");
    }

    /**
     * Returns the timeout for blocking calls. It is only a safety net, because each operation has its own, shorter
     * deadline.
     */
    private Duration waitMax() {
        return connection.deadline().multipliedBy(2);
    }

    /** Returns an empty set of this consumer's offsets, for one transaction. */
    TransactedOffsets transactedOffsets() {
        requireGroup();
        if (config.autoCommit().isPresent()) {
            throw new IllegalStateException(
                    "automatic commits would bypass the transaction; configure the consumer with manualCommit()");
        }
        Runnable restart = () -> connection.loop().execute(() -> session.restart("a transaction was rolled back"));
        return new TransactedOffsets(config.group().orElseThrow(), lock, assignments, restart);
    }

    private void requireGroup() {
        if (config.group().isEmpty()) {
            throw new IllegalStateException("a consumer without a group cannot commit");
        }
        assignments.requireOpen();
    }

    // ---- partitions

    /**
     * Returns the partitions that this consumer currently owns. A new partition is included once
     * {@link RebalanceListener#assigned} has been called for it.
     */
    public Set<TopicPartition> assignment() {
        return assignments.all().stream()
                .filter(partition -> lock.get(() -> partition.announced && !partition.revoked))
                .map(partition -> partition.partition)
                .collect(Collectors.toSet());
    }

    /**
     * Stops delivering messages from the partition until {@link #resume} is called. Has no effect on a partition that
     * is not assigned.
     */
    public void pause(TopicPartition partition) {
        assignments.setPaused(partition, true);
        session.reclaimPausedCredit(partition);
    }

    /** Resumes delivery from a paused partition, starting with the first message that was not delivered. */
    public void resume(TopicPartition partition) {
        if (assignments.setPaused(partition, false)) {
            connection
                    .loop()
                    .execute(() -> session.refetchDropped("refetching the messages that were dropped while paused"));
        }
        session.reclaimPausedCredit(partition);
    }

    /**
     * Moves the group's position in one of this consumer's partitions. Messages delivered after the returned future
     * completes come from the new position. Messages delivered earlier can no longer be committed.
     *
     * @return the offset from which the group continues
     * @throws IllegalStateException if the consumer has no group
     */
    public CompletableFuture<Long> seek(TopicPartition partition, StartFrom to) {
        requireGroup();
        Optional<AssignedPartition> before = assignments.find(partition);
        SeekRequest request = SeekRequest.newBuilder()
                .setTopic(partition.topic())
                .setConsumerGroup(config.group().orElseThrow())
                .setPartition(partition.partition())
                .setTo(to.toProto())
                .build();
        return Unary.call(connection, MessageQueueServiceGrpc.getSeekMethod(), request)
                .thenApply(response -> applySeekResult(partition, before, response));
    }

    private long applySeekResult(TopicPartition name, Optional<AssignedPartition> before, SeekResponse response) {
        long offset = response.getPartitionsList().stream()
                .filter(sought -> sought.getPartition() == name.partition())
                .mapToLong(SoughtPartition::getOffset)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the server did not return the new offset"));
        if (before.isPresent() && assignments.applySeek(before.get(), offset)) {
            ClientLoop.Timer _ = connection.loop().after(connection.deadline(), () -> {
                if (assignments.isSeekPending(name)) {
                    session.restart("the server did not resume at the seek offset");
                }
            });
        }
        return offset;
    }

    // ---- shutdown

    /**
     * Returns a future that completes when the consumer has been closed, or fails with an {@link MqException} after a
     * fatal error.
     */
    public CompletableFuture<Void> ended() {
        return connection.callbacks().expose(session.end());
    }

    /**
     * Stops delivery and leaves the group, so that other members can take over the partitions immediately. If automatic
     * commits are enabled, the processed messages are committed first. Calling this method again is harmless.
     */
    @Override
    public void close() {
        MqException closed = Errors.closed("the consumer");
        if (dispatcher != null) {
            dispatcher.stop();
            awaitListeners();
        }
        if (session.end().isDone()) {
            // Nothing can be committed, and the event loop may have stopped.
            onClose.run();
            return;
        }
        CompletableFuture<Void> settled = new CompletableFuture<>();
        connection.loop().execute(() -> {
            if (config.autoCommit().isPresent()) {
                session.committer().commitProcessed();
            }
            CompletableFuture<Void> _ = session.drainCommits().thenRun(() -> settled.complete(null));
        });
        await(settled, closed);
        connection.loop().execute(() -> session.shutDown(closed));
        await(session.end(), closed);
        onClose.run();
    }

    private void await(CompletableFuture<Void> step, MqException closed) {
        try {
            step.get(connection.deadline().toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            closed.addSuppressed(e);
        }
    }

    private void awaitListeners() {
        long until = System.nanoTime() + connection.deadline().toNanos();
        while (!dispatcher.isIdle()
                && System.nanoTime() - until < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(IDLE_CHECK.toNanos());
        }
    }
}
