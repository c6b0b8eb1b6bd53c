package io.mq.core.queue.maintenance;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.PendingRecords;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.Subject;
import io.mq.core.queue.settle.Copier;
import io.mq.core.task.BackgroundTask;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Saves queued messages from retention. Thread-safe and non-blocking. */
public final class RetentionCopies {
    private final QueueContext context;
    private final Copier copier;
    private final QueueTask copying;

    private record Copy(Subject queue, PartitionId log) {
        @Override
        public String toString() {
            return "copying the unsettled messages of " + queue;
        }
    }

    private record Reading(String topic, PartitionId log) {
        @Override
        public String toString() {
            return "reading the blocked messages in partition %d of topic '%s'".formatted(log.partition(), topic);
        }
    }

    RetentionCopies(QueueContext context, BackgroundTask retention) {
        this.context = context;
        this.copier = new Copier(context);
        this.copying = new QueueTask(context, retention);
    }

    /**
     * Lets queues read the messages below {@code start} that busy keys have left in the log, so that they are copied too.
     *
     * @param then runs afterwards, or at once if there is nothing to read. It does not run after a failure.
     */
    public void admitBeforeRetention(Topic topic, PartitionId log, long start, List<Backlog> users, Runnable then) {
        Deque<Backlog> behind = users.stream()
                .filter(backlog -> backlog.id().partition().equals(log))
                .filter(backlog -> context.intake().capacityBeforeRetention(context.summaryOf(backlog), start) > 0)
                .collect(Collectors.toCollection(ArrayDeque::new));
        if (behind.isEmpty()) {
            then.run();
            return;
        }
        copying.start(
                new Reading(topic.name(), log),
                () -> tryAdmit(topic, behind.element(), start).thenApply(hasAdvanced -> {
                    if (!hasAdvanced) {
                        behind.remove();
                    }
                    if (behind.isEmpty()) {
                        then.run();
                    }
                    return !behind.isEmpty();
                }));
    }

    private CompletableFuture<Boolean> tryAdmit(Topic topic, Backlog backlog, long start) {
        BacklogSummary summary = context.summaryOf(backlog);
        int wanted = context.intake().capacityBeforeRetention(summary, start);
        if (wanted <= 0) {
            return CompletableFuture.completedFuture(false);
        }
        QueueId queue = backlog.id();
        RetryPolicy retries = context.state().settings(queue.group()).retries();
        return context.intake()
                .admit(
                        topic,
                        queue,
                        summary,
                        PendingRecords.NONE,
                        wanted,
                        false,
                        read -> context.lease(topic, queue, retries, read, List.of()))
                .orThrow()
                .thenApply(none -> backlog.next() > summary.next());
    }

    /**
     * Copies the records below {@code start} that queues still need, so that retention can truncate the log.
     *
     * @param then runs after each copy step, so that retention can start freeing a full disk before all records are
     *     copied
     */
    public void copyBeforeRetention(PartitionId log, long start, List<Backlog> users, Runnable then) {
        for (Backlog backlog : users) {
            context.state()
                    .topic(backlog.id().partition().topicId())
                    .filter(topic -> backlog.retention().firstNeeded(log) < start)
                    .ifPresent(topic -> copying.start(
                            new Copy(new Subject(topic, backlog.id()), log),
                            () -> copier.keep(topic, backlog, log, start).thenApply(hasMore -> {
                                then.run();
                                return hasMore;
                            })));
        }
    }
}
