package io.mq.core.queue.maintenance;

import io.mq.core.backlog.Backlog;
import io.mq.core.message.PartitionId;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.Subject;
import io.mq.core.queue.settle.Copier;
import io.mq.core.task.BackgroundTask;
import java.util.List;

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

    RetentionCopies(QueueContext context, BackgroundTask retention) {
        this.context = context;
        this.copier = new Copier(context);
        this.copying = new QueueTask(context, retention);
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
                    .filter(topic -> backlog.firstNeeded(log) < start)
                    .ifPresent(topic -> copying.start(
                            new Copy(new Subject(topic, backlog.id()), log),
                            () -> copier.keep(topic, backlog, log, start).thenApply(hasMore -> {
                                then.run();
                                return hasMore;
                            })));
        }
    }
}
