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
import io.mq.core.command.SettleCommand.MessageSettlement;
import io.mq.core.command.SettleCommand.SettlementAction;
import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.QueueId;
import io.mq.core.message.SideLogKind;
import io.mq.core.message.Topic;
import io.mq.core.storage.SegmentNotCachedException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * Copies a queue's records to the dead-letter topic or to a side log. This class reads the records and puts them into a
 * copy command, so that the state machine can apply the command without reading the disk. Copying is idempotent, even
 * if two nodes attempt it.
 *
 * <p>Thread-safe and non-blocking.
 */
final class Copier {
    private static final Logger LOG = System.getLogger(Copier.class.getName());

    private final QueueContext context;

    Copier(QueueContext context) {
        this.context = context;
    }

    /**
     * Copies one batch of dead messages to the dead-letter topic. The result is true if it made progress. Fails with
     * {@link SegmentNotCachedException} instead of waiting for a download, which would delay a worker's settlement.
     */
    CompletableFuture<Boolean> writeDeadLetters(Topic topic, Backlog backlog) {
        if (backlog.count(Status.DEAD_LETTER_PENDING) == 0) {
            return CompletableFuture.completedFuture(false);
        }
        QueueId queue = backlog.id();
        return context.host()
                .deadLetters(topic)
                .thenCompose(deadLetters -> context.readAndSubmit(() -> copy(
                        topic,
                        queue,
                        Purpose.DEAD_LETTER,
                        backlog.list(Status.DEAD_LETTER_PENDING, 0, QueueContext.MESSAGES_MAX),
                        (item, record) -> DeadLetter.of(record, topic, queue, item),
                        deadLetters,
                        deadLetters
                                .counterpart(topic, queue.partition().partition())
                                .orElseThrow())));
    }

    /**
     * Copies records that the queue still needs to a side log, so that {@code log} can be truncated to {@code start}.
     * Each call copies one batch. The result is true if the call made progress.
     */
    CompletableFuture<Boolean> keep(Topic topic, Backlog backlog, PartitionId log, long start) {
        return context.downloadAndSubmit(() -> copy(
                topic,
                backlog.id(),
                Purpose.KEEP,
                backlog.recordsToCopy(log, start, QueueContext.MESSAGES_MAX),
                (item, record) -> record,
                topic,
                backlog.id().partition().side(SideLogKind.KEPT)));
    }

    /**
     * Stores an edited copy of a message. The result is false if the message has changed since {@code item} was read.
     */
    CompletableFuture<Boolean> edit(Topic topic, QueueId queue, Item item, UnaryOperator<Record> change) {
        return context.downloadAndSubmit(() -> copy(
                topic,
                queue,
                Purpose.EDIT,
                List.of(item),
                (same, record) -> change.apply(record),
                topic,
                queue.partition().side(SideLogKind.KEPT)));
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
            } catch (SegmentNotCachedException miss) {
                if (copies.isEmpty()) {
                    throw miss;
                }
                break;
            } catch (BrokerException e) {
                DamagedRecords.requireDamage(e);
                if (purpose == Purpose.EDIT) {
                    throw e;
                }
                // A damaged record cannot be copied. Drop the message if no consumer has tried to process it, because
                // retention would have deleted it even if it were intact. Keep any other damaged message for an
                // operator to handle.
                if (DamageReport.isParkedAsDamaged(item)
                        && item.attempts() == 0
                        && item.attributes().copy().isEmpty()) {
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
            return purpose == Purpose.EDIT ? CompletableFuture.completedFuture(false) : skipMissing(topic, queue, gone);
        }
        RecordBatch batch = purpose == Purpose.KEEP
                ? context.host().storableInReserve(targetTopic, target, copies)
                : context.host().storable(targetTopic, target, copies);
        return context.submit(topic, queue, new CopyMessagesCommand(queue, purpose, sources, target, batch));
    }

    /**
     * Skips messages whose records no longer exist. They can never be delivered or copied, and would block retention
     * forever.
     */
    private CompletableFuture<Boolean> skipMissing(Topic topic, QueueId queue, List<Item> items) {
        // Look the messages up again. A record that seemed to be missing may have just been copied to a new location.
        Optional<Backlog> present =
                context.state().backlog(queue.group(), topic, queue.partition().partition());
        List<MessageSettlement> skips = items.stream()
                .filter(item -> present.flatMap(backlog -> backlog.find(item.offset()))
                        .filter(now -> now.status() != Status.LEASED
                                && now.status() != Status.PREPARED
                                && now.content().equals(item.content()))
                        .isPresent())
                .map(item -> new MessageSettlement(item.offset(), 0, SettlementAction.SKIP))
                .toList();
        if (skips.isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        LOG.log(
                Level.WARNING,
                "Queue group ''{0}'' skips {1} messages of topic ''{2}'', partition {3}, starting at offset {4}: their records can no longer be read",
                queue.group(),
                skips.size(),
                topic.name(),
                queue.partition().partition(),
                skips.get(0).offset());
        return context.settle(topic, queue, skips)
                .thenApply(states -> states.stream().anyMatch(Optional::isPresent));
    }
}
