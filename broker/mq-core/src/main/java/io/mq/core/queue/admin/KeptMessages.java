package io.mq.core.queue.admin;

import io.mq.batch.Record;
import io.mq.batch.RecordCodec;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.backlog.Status;
import io.mq.core.error.BrokerException;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.QueuedRecord;
import io.mq.core.read.ReadResult;
import io.mq.core.state.topic.Catalog;
import io.mq.core.storage.SegmentLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads kept messages. Before retention deletes a message that a queue group still needs, the message is copied to a
 * side log. This class reads those copies for one partition. The methods may block on disk reads.
 */
public final class KeptMessages {
    /** The statuses to include. Dead-lettered messages are excluded, because they are in the dead-letter topic. */
    private static final Set<Status> KEPT = EnumSet.complementOf(EnumSet.of(Status.DEAD_LETTERED));

    private final QueueContext context;
    private final Topic topic;
    private final PartitionId partition;

    /**
     * One page of kept messages.
     *
     * @param start the first offset of the partition's log
     * @param end the offset that the partition's next message will get
     * @param messages the messages in offset order, with their content from before any edit; empty if there are no more
     */
    public record Page(Topic topic, PartitionId partition, long start, long end, List<QueuedRecord> messages) {}

    KeptMessages(QueueContext context, Topic topic, int partition) {
        this.context = context;
        this.topic = topic;
        this.partition = Catalog.require(topic, partition);
    }

    Page read(long fromOffset) {
        SegmentLog log = context.state().requireLog(topic, partition);
        long start = log.start();
        List<QueuedRecord> messages = new ArrayList<>();
        long bytes = 0;
        for (long next = fromOffset; messages.isEmpty() && next < start; ) {
            NavigableMap<Long, List<Backlog>> holders = holders(next, start);
            next = holders.isEmpty() ? start : holders.lastKey() + 1;
            while (!holders.isEmpty() && bytes < QueueContext.BYTES_MAX) {
                var first = holders.pollFirstEntry();
                ReadResult<QueuedRecord> result;
                try {
                    result = read(first.getKey(), first.getValue());
                } catch (BrokerException e) {
                    if (messages.isEmpty()) {
                        throw e;
                    }
                    // Return the messages read so far. The request for the next page will report the error.
                    break;
                }
                if (result.isDownloading() && !messages.isEmpty()) {
                    break;
                }
                Optional<QueuedRecord> message = result.orEmpty();
                message.ifPresent(messages::add);
                bytes +=
                        message.map(kept -> RecordCodec.weightOf(kept.record())).orElse(0);
            }
        }
        return new Page(topic, partition, start, log.end(), messages);
    }

    /**
     * Finds the messages in an offset range that some queue group still holds. Maps each offset to the backlogs that
     * hold it, and returns only the first {@code MESSAGES_MAX} offsets.
     */
    private NavigableMap<Long, List<Backlog>> holders(long fromInclusive, long toExclusive) {
        NavigableMap<Long, List<Backlog>> holders = new TreeMap<>();
        for (String group : context.state().queueGroupsOf(topic.id())) {
            context.state()
                    .backlog(group, topic, partition.partition())
                    .ifPresent(backlog -> offsets(backlog, fromInclusive).stream()
                            .filter(offset -> offset < toExclusive)
                            .forEach(offset -> holders.computeIfAbsent(offset, none -> new ArrayList<>())
                                    .add(backlog)));
            while (holders.size() > QueueContext.MESSAGES_MAX) {
                holders.pollLastEntry();
            }
        }
        return holders;
    }

    private static List<Long> offsets(Backlog backlog, long fromInclusive) {
        return backlog.withLock(() -> KEPT.stream()
                .flatMap(status -> backlog.items().list(status, fromInclusive, QueueContext.MESSAGES_MAX).stream())
                .map(Item::offset)
                .toList());
    }

    /**
     * Reads a message from the first backlog that has a readable copy. Finds no record if all groups have settled the
     * message meanwhile, and throws if only damaged copies remain.
     */
    private ReadResult<QueuedRecord> read(long offset, List<Backlog> holders) {
        BrokerException damage = null;
        for (Backlog backlog : holders) {
            ReadResult<QueuedRecord> message = read(offset, backlog);
            if (message.isGone()) {
                // Retention may have moved the copy between the lookup and the read.
                message = read(offset, backlog);
            }
            if (message instanceof ReadResult.Damaged<QueuedRecord> damaged) {
                damage = damaged.report();
            } else if (!message.isGone()) {
                return message;
            }
        }
        if (damage != null) {
            throw damage.atOffsets(offset, offset + 1);
        }
        return new ReadResult.NoRecord<>();
    }

    private ReadResult<QueuedRecord> read(long offset, Backlog backlog) {
        return backlog.items()
                .find(offset)
                .map(item -> unedited(item)
                        .map(record -> new QueuedRecord(
                                topic, partition.partition(), offset, Instant.ofEpochMilli(item.appendedAt()), record)))
                .orElseGet(ReadResult.NoRecord::new);
    }

    private ReadResult<Record> unedited(Item item) {
        return context.records().content(topic, item.attributes().original().orElse(item.content()));
    }
}
