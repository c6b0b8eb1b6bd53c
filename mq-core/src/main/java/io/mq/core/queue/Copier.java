package io.mq.core.queue;

import io.mq.batch.Record;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.command.CopyMessagesCommand;
import io.mq.core.command.CopyMessagesCommand.Purpose;
import io.mq.core.command.CopyMessagesCommand.Source;
import io.mq.core.command.SettleCommand.Verb;
import io.mq.core.command.SettleCommand.Verdict;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Lane;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.Topic;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * Copies records of a queue: to the dead letters, or out of retention's way. It reads them here and puts them into the command, so
 * that applying reads no disk. Doing so twice, or on two nodes, copies each once.
 *
 * <p>Safe for use by any thread; nothing here waits.
 */
final class Copier {
    private static final Logger LOG = System.getLogger(Copier.class.getName());

    private final QueueContext context;

    Copier(QueueContext context) {
        this.context = context;
    }

    /** Buries some of those that are dead and not among the dead letters; answers whether there were any. */
    CompletableFuture<Boolean> bury(Topic topic, Backlog backlog) {
        if (backlog.count(Status.UNBURIED) == 0) {
            return CompletableFuture.completedFuture(false);
        }
        QueueId queue = backlog.id();
        return context.host()
                .deadLetters(topic)
                .thenCompose(letters -> context.readAndSubmit(() -> copy(
                        topic,
                        queue,
                        Purpose.BURY,
                        backlog.list(Status.UNBURIED, 0, QueueContext.MESSAGES_MAX),
                        (item, record) -> DeadLetter.of(record, topic, queue, item),
                        letters,
                        letters.counterpart(topic, queue.partition().partition())
                                .orElseThrow())));
    }

    /** Copies some of what keeps a log from starting at an offset; answers whether there was any. */
    CompletableFuture<Boolean> keep(Topic topic, Backlog backlog, PartitionId log, long start) {
        return context.readAndSubmit(() -> copy(
                topic,
                backlog.id(),
                Purpose.KEEP,
                backlog.needing(log, start, QueueContext.MESSAGES_MAX),
                (item, record) -> record,
                topic,
                backlog.id().partition().side(Lane.KEPT)));
    }

    /** Answers false where the message has changed since it was looked at. */
    CompletableFuture<Boolean> edit(Topic topic, QueueId queue, Item item, UnaryOperator<Record> change) {
        return context.readAndSubmit(() -> copy(
                topic,
                queue,
                Purpose.EDIT,
                List.of(item),
                (same, record) -> change.apply(record),
                topic,
                queue.partition().side(Lane.KEPT)));
    }

    private CompletableFuture<Boolean> copy(
            Topic topic,
            QueueId queue,
            Purpose purpose,
            List<Item> items,
            BiFunction<Item, Record, Record> copyOf,
            Topic targetTopic,
            PartitionId target) {
        List<Source> sources = new ArrayList<>();
        List<Record> copies = new ArrayList<>();
        List<Item> gone = new ArrayList<>();
        long bytes = 0;
        for (Item item : items) {
            Optional<Record> content;
            try {
                content = context.records().content(topic, item.content());
            } catch (BrokerException e) {
                DamagedRecords.requireDamage(e);
                if (purpose == Purpose.EDIT) {
                    throw e;
                }
                // Retention takes it as any message that no consumer has had. Other damaged ones wait for a person.
                if (DamageReport.isParkedAsDamaged(item)
                        && item.attempts() == 0
                        && item.notes().copy().isEmpty()) {
                    gone.add(item);
                }
                continue;
            }
            Optional<Record> copy = content.map(record -> copyOf.apply(item, record));
            if (copy.isEmpty()) {
                gone.add(item);
                continue;
            }
            int size = RecordCodec.weightOf(copy.get());
            bytes += size;
            if (!copies.isEmpty() && bytes > QueueContext.BYTES_MAX) {
                break;
            }
            sources.add(new Source(item.offset(), item.content(), size));
            copies.add(copy.get());
        }
        if (copies.isEmpty()) {
            return purpose == Purpose.EDIT ? CompletableFuture.completedFuture(false) : giveUp(topic, queue, gone);
        }
        RecordBatch batch = purpose == Purpose.KEEP
                ? context.host().storableInReserve(targetTopic, target, copies)
                : context.host().storable(targetTopic, target, copies);
        return context.submit(topic, queue, new CopyMessagesCommand(queue, purpose, sources, target, batch));
    }

    /** Skips messages whose records are gone. They could never be delivered or copied, and would stop retention for good. */
    private CompletableFuture<Boolean> giveUp(Topic topic, QueueId queue, List<Item> items) {
        // Looked up again, because a record is also gone from its old place once it has been copied.
        Optional<Backlog> present =
                context.state().backlog(queue.group(), topic, queue.partition().partition());
        List<Verdict> skips = items.stream()
                .filter(item -> present.flatMap(backlog -> backlog.find(item.offset()))
                        .filter(now ->
                                now.status() != Status.LEASED && now.content().equals(item.content()))
                        .isPresent())
                .map(item -> new Verdict(item.offset(), 0, Verb.SKIP))
                .toList();
        if (skips.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        LOG.log(
                Level.WARNING,
                "Queue group ''{0}'' skips {1} messages of topic ''{2}'', partition {3}, from offset {4} on: their records cannot be read any more",
                queue.group(),
                skips.size(),
                topic.name(),
                queue.partition().partition(),
                skips.get(0).offset());
        return context.settle(topic, queue, skips)
                .thenApply(states -> states.stream().anyMatch(Optional::isPresent));
    }
}
