package io.mq.core.queue.maintenance;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Names;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StoredRecords;
import io.mq.core.queue.settle.Copier;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Prepares the deletion or trim of a dead-letter topic. The dead letter may be the only remaining record of a redriven
 * message, so such records are first copied to a side log of the source partition.
 *
 * <p>Thread-safe and non-blocking.
 */
final class DeadLetterDeletion {
    private final QueueContext context;
    private final Copier copier;
    private final Topic origin;
    private final Topic deadLetters;

    /** The first offset of the dead letters that stay. */
    private final long newStart;

    private DeadLetterDeletion(QueueContext context, Topic origin, Topic deadLetters, long newStart) {
        this.context = context;
        this.copier = new Copier(context);
        this.origin = origin;
        this.deadLetters = deadLetters;
        this.newStart = newStart;
    }

    /**
     * Prepares a topic for deletion. Completes immediately if it is not a dead-letter topic. Fails with
     * {@link Reason#REDRIVE_UNFINISHED} if a redrive still needs its dead letters.
     */
    static CompletableFuture<Void> prepare(QueueContext context, Topic topic) {
        return Names.originOfDeadLetters(topic.name())
                .flatMap(context.state()::topic)
                .map(origin -> context.host()
                        .caughtUp()
                        .thenCompose(done -> new DeadLetterDeletion(context, origin, topic, Long.MAX_VALUE).prepare()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Prepares a partition for a trim. Completes immediately if the topic is not a dead-letter topic. */
    static CompletableFuture<Void> prepareTrim(QueueContext context, Topic topic, PartitionId log, long before) {
        List<Backlog> ofOrigin = context.state().backlogsUsing(topic, log).stream()
                .filter(backlog -> !backlog.id().partition().equals(log))
                .toList();
        return Names.originOfDeadLetters(topic.name())
                .flatMap(context.state()::topic)
                .map(origin -> new DeadLetterDeletion(context, origin, topic, before).copy(ofOrigin))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> prepare() {
        List<Backlog> backlogs = context.state().queueGroupsOf(origin.id()).stream()
                .flatMap(group -> context.state().backlogs(group, origin).stream())
                .filter(backlog ->
                        deadLetters.counterpart(origin, partitionOf(backlog)).isPresent())
                .toList();
        backlogs.forEach(backlog -> requireNoRedrive(deadLetters, backlog));
        // Copy twice. The first pass saves the redriven messages before anything is deleted, so a failure there loses
        // nothing. Truncating the dead-letter logs then drops the dead messages, which prevents further redrives. The
        // second pass saves any messages that were redriven before the truncation but missed by the first pass.
        return copy(backlogs).thenCompose(copied -> truncate(backlogs)).thenCompose(truncated -> copy(backlogs));
    }

    static void requireNoRedrive(Topic deadLetters, Backlog backlog) {
        if (backlog.redriveProgress().remaining() > 0 && backlog.count(Status.DEAD_LETTERED) > 0) {
            // The error omits the group's name, because the caller may not have permission to see the group.
            throw BrokerException.of(
                    Reason.REDRIVE_UNFINISHED,
                    "a running or stopped redrive of a queue group still needs dead letters of topic '%s'; let it finish or cancel it, then try again"
                            .formatted(deadLetters.name()),
                    Map.of("topic", deadLetters.name()));
        }
    }

    private CompletableFuture<Void> copy(List<Backlog> backlogs) {
        CompletableFuture<Void> copied = CompletableFuture.completedFuture(null);
        for (Backlog backlog : backlogs) {
            copied = copied.thenCompose(done -> copy(backlog));
        }
        return copied;
    }

    /**
     * Copies the dead letters that a backlog still needs, batch by batch, until none remain or no progress is made. A
     * copy command can be rejected because retention has just moved the same records. So even if nothing was copied,
     * the loop continues as long as the first record to copy has changed.
     */
    private CompletableFuture<Void> copy(Backlog backlog) {
        PartitionId log = logOf(backlog);
        List<Item> before = backlog.retention().recordsToCopy(log, newStart, 1);
        if (before.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return copier.keep(origin, backlog, log, newStart)
                .exceptionallyCompose(failure ->
                        failIfDamaged(before.get(0)).thenCompose(sound -> CompletableFuture.failedFuture(failure)))
                .thenCompose(isCopied ->
                        isCopied || !before.equals(backlog.retention().recordsToCopy(log, newStart, 1))
                                ? copy(backlog)
                                : failIfDamaged(before.get(0)));
    }

    /**
     * Fails the topic's deletion if the record could not be copied because it is damaged. The message is dropped only
     * once it is {@linkplain StoredRecords#isLost lost}, because it may still be repaired.
     */
    private CompletableFuture<Void> failIfDamaged(Item uncopied) {
        if (context.records().damaged().find(uncopied.content()).isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.failedFuture(BrokerException.of(
                Reason.CORRUPT_DATA,
                "a redriven message still needs the damaged dead letter at offset %d of topic '%s'; restore its segment or skip the message, then try again"
                        .formatted(uncopied.content().offset(), deadLetters.name()),
                Map.of("topic", deadLetters.name())));
    }

    private CompletableFuture<?> truncate(List<Backlog> backlogs) {
        return QueueContext.all(backlogs.stream()
                .filter(backlog -> backlog.count(Status.DEAD_LETTERED) > 0)
                .map(this::logOf)
                .distinct()
                .map(log -> context.host()
                        .deletions()
                        .submitRequested(
                                "the dead letters in partition %d of topic '%s'"
                                        .formatted(log.partition(), deadLetters.name()),
                                () -> context.host()
                                        .submit(
                                                deadLetters,
                                                log.partition(),
                                                new AdvanceLogStartCommand(log, newStart))))
                .toList());
    }

    private PartitionId logOf(Backlog backlog) {
        return deadLetters.counterpart(origin, partitionOf(backlog)).orElseThrow();
    }

    private static int partitionOf(Backlog backlog) {
        return backlog.id().partition().partition();
    }
}
