package io.mq.core.queue;

import io.mq.batch.Record;
import io.mq.batch.RecordCodec;
import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.Item;
import io.mq.core.error.BrokerException;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.Topic;
import io.mq.core.storage.SegmentNotCachedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists and searches the messages of a queue group in one topic. Its methods may block on disk reads. */
final class Browser {
    /**
     * The maximum number of messages scanned for one page of results, so that a search does not monopolize the thread.
     */
    private static final int SCANNED_MAX = 10_000;

    private static final long SCANNED_BYTES_MAX = 16 << 20;

    /** The placeholder that is listed instead of a damaged record. */
    private static final Record DAMAGED =
            new Record(Optional.empty(), ByteBuffer.allocate(0), List.of(new Record.Header("mq.damaged", "true")));

    private final QueueContext context;
    private final Explainer explainer;
    private final Topic topic;
    private final String group;

    Browser(QueueContext context, Dispatchers dispatchers, Topic topic, String group) {
        this.context = context;
        this.explainer = new Explainer(context, dispatchers, topic, group);
        this.topic = topic;
        this.group = group;
    }

    Listing list(Listing.Request request) {
        MessagePlace from = request.from();
        List<ListedMessage> found = new ArrayList<>();
        int left = request.search().isEmpty() && request.failure().equals(FailureFilter.ANY)
                ? request.size()
                : SCANNED_MAX;
        long scannedBytes = 0;
        long foundBytes = 0;
        for (Backlog backlog : context.state().backlogs(group, topic)) {
            int partition = backlog.id().partition().partition();
            if (partition < from.partition()) {
                continue;
            }
            for (Item item :
                    items(backlog, request.state(), partition == from.partition() ? from.offset() : 0, left + 1)) {
                if (left-- == 0
                        || found.size() == request.size()
                        || foundBytes > QueueContext.BYTES_MAX
                        || scannedBytes > SCANNED_BYTES_MAX) {
                    return Listing.before(found, partition, item.offset());
                }
                Optional<ListedMessage> message;
                try {
                    message = show(backlog, item);
                } catch (SegmentNotCachedException miss) {
                    if (scannedBytes == 0) {
                        throw miss;
                    }
                    // End the page here, so that no messages stay in memory during the download.
                    return Listing.before(found, partition, item.offset());
                }
                int bytes = message.map(Browser::sizeOf).orElse(0);
                scannedBytes += bytes;
                if (message.isPresent()
                        && request.failure().admits(item, message.get().explanation()::reason)
                        && mentions(message.get(), request.search())) {
                    found.add(message.get());
                    foundBytes += bytes;
                }
            }
        }
        return new Listing(found, "");
    }

    static List<Item> items(Backlog backlog, DeliveryState state, long from, int max) {
        return backlog.withLock(() -> Listing.Request.statusesOf(state).stream()
                .flatMap(status -> backlog.list(status, from, max).stream())
                .sorted(Comparator.comparingLong(Item::offset))
                .limit(max)
                .toList());
    }

    /** Reads a message for a listing. Returns empty if retention has just deleted the record. */
    Optional<ListedMessage> show(Backlog backlog, Item item) {
        PartitionId partition = backlog.id().partition();
        Optional<Record> original = item.attributes().isEdited()
                ? content(item.attributes().original().orElseGet(() -> new Place(partition, item.offset())))
                : Optional.empty();
        return content(item.content())
                .map(record -> new ListedMessage(
                        new QueuedRecord(
                                topic,
                                partition.partition(),
                                item.offset(),
                                Instant.ofEpochMilli(item.appendedAt()),
                                record),
                        explainer.explain(backlog, item),
                        original));
    }

    private Optional<Record> content(Place place) {
        try {
            return context.records().content(topic, place);
        } catch (BrokerException e) {
            DamagedRecords.requireDamage(e);
            return Optional.of(DAMAGED);
        }
    }

    private static int sizeOf(ListedMessage listed) {
        return RecordCodec.weightOf(listed.message().record())
                + listed.original().map(RecordCodec::weightOf).orElse(0)
                + listed.explanation().text().length();
    }

    private static boolean mentions(ListedMessage listed, String text) {
        Record record = listed.message().record();
        return listed.explanation().reason().contains(text)
                || record.headers().stream()
                        .anyMatch(header ->
                                header.name().contains(text) || header.value().contains(text))
                || Stream.concat(record.key().stream(), Stream.of(record.payload()))
                        .anyMatch(bytes -> StandardCharsets.UTF_8
                                .decode(bytes.duplicate())
                                .toString()
                                .contains(text));
    }
}
