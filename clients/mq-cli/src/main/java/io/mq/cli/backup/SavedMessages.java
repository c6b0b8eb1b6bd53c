package io.mq.cli.backup;

import io.mq.cli.message.CliMessage;
import io.mq.cli.message.EndOffsetTracker;
import io.mq.cli.message.LogReader;
import io.mq.cli.message.ReadSpec;
import io.mq.cli.message.Sink;
import io.mq.cli.node.CorruptReadException;
import io.mq.cli.node.CorruptReadException.Offsets;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Progress;
import io.mq.cli.shell.StopRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads a topic's messages for a backup. When retention deletes messages that a queue group has not settled, the node
 * keeps copies, called kept messages. For each partition, this class reads the kept messages first and then the log.
 */
final class SavedMessages {

    /** The largest page size that the REST API allows. */
    private static final int FETCH_MESSAGES_MAX = 1000;

    private final RestClient rest;
    private final Json topic;
    private final Progress progress;
    private final Consumer<String> onDamage;
    private final Map<Integer, Long> startOffsets = new TreeMap<>();

    /** The offset before which each partition has been saved. No entry until its kept messages have been read. */
    private final Map<Integer, Long> nextOffsets = new TreeMap<>();

    /** Null until {@link #readInto} is called. */
    private EndOffsetTracker ends;

    private long saved;
    private long savedBeforeStart;
    private long savedFromQueues;

    /**
     * @param topic the topic description returned by the node
     * @param onDamage receives a description of each corrupt offset range; the range is skipped unless the callback
     *     throws
     */
    SavedMessages(RestClient rest, Json topic, Progress progress, Consumer<String> onDamage) {
        this.rest = rest;
        this.topic = topic;
        this.progress = progress;
        this.onDamage = onDamage;
        for (Json partition : topic.objects("partitions")) {
            int number = (int) partition.number("partition");
            startOffsets.put(number, partition.number("startOffset"));
        }
    }

    void readInto(Sink file, StopRequest stop) {
        // Retention keeps running during the backup, so a message may move from the log to the kept messages at any
        // time. To miss none, wait until the first message arrives from a partition's log. Then save the kept messages
        // with lower offsets, followed by that first message. Do the same whenever retention overtakes the backup.
        ReadSpec spec = ReadSpec.whole(topic.text("name"));
        ends = new EndOffsetTracker(rest, spec, topic, (partition, end) -> readKept(partition, end, file, stop));
        Sink log = message -> {
            if (!nextOffsets.containsKey(message.partition())) {
                readKept(message.partition(), message.offset(), file, stop);
            }
            save(message, file);
            nextOffsets.put(message.partition(), message.offset() + 1);
        };
        try {
            new LogReader(spec, log, stop).read(rest, List.of(ends));
        } catch (CorruptReadException e) {
            // Corruption ends a gRPC stream. Fall back to REST fetches, which report the corrupt offsets and can resume
            // after them.
            startOffsets.keySet().forEach(partition -> fetchLog(partition, log, stop));
        }
        for (Json partition : topic.objects("partitions")) {
            int number = (int) partition.number("partition");
            if (!nextOffsets.containsKey(number)) {
                readKept(number, partition.number("endOffset"), file, stop);
            }
        }
    }

    private void fetchLog(int partition, Sink log, StopRequest stop) {
        Route route = messagesOf(partition).with("max", FETCH_MESSAGES_MAX);
        Sink tracked = message -> {
            if (ends.admits(partition, message.offset(), message.timestamp())) {
                log.accept(message);
            }
        };
        Long next = nextOffsets.get(partition);
        for (long end = ends.end(partition); end > 0; end = ends.end(partition)) {
            fetch(route, partition, next, end, tracked, stop);
            ends.skipTo(partition, end);
            next = end;
        }
    }

    private Route messagesOf(int partition) {
        return Route.of("topics", topic.text("name"), "partitions", partition, "messages");
    }

    /** Returns how many of the messages were still in the log when the backup began. */
    private long readKept(int partition, long toExclusive, Sink file, StopRequest stop) {
        long before = saved - savedBeforeStart;
        Route kept = messagesOf(partition).below("kept");
        fetch(
                kept,
                partition,
                nextOffsets.getOrDefault(partition, 0L),
                toExclusive,
                message -> save(message, file),
                stop);
        nextOffsets.put(partition, toExclusive);
        return saved - savedBeforeStart - before;
    }

    /** @param fromInclusive the first offset to read, or null to start at the oldest message */
    private void fetch(Route route, int partition, Long fromInclusive, long toExclusive, Sink sink, StopRequest stop) {
        for (Long next = fromInclusive; next == null || next < toExclusive; ) {
            stop.check();
            try {
                List<CliMessage> page = rest.get(route.with("offset", next)).objects("messages").stream()
                        .map(message -> CliMessage.of(topic.text("name"), message.with("partition", partition)))
                        .toList();
                ends.afterRead();
                page.stream().filter(message -> message.offset() < toExclusive).forEach(sink::accept);
                next = page.isEmpty() ? toExclusive : page.getLast().offset() + 1;
            } catch (CorruptReadException e) {
                Offsets damaged = e.offsets().orElseThrow(() -> ExitException.failed(e.getMessage()));
                next = damaged.toExclusive();
                long first = damaged.fromInclusive();
                if (first < toExclusive) {
                    onDamage.accept("partition %d is damaged on disk at offset %d%s"
                            .formatted(partition, first, next == first + 1 ? "" : " to " + (next - 1)));
                }
            }
        }
    }

    private void save(CliMessage message, Sink file) {
        file.accept(message);
        saved++;
        if (message.offset() < startOffsets.getOrDefault(message.partition(), 0L)) {
            savedBeforeStart++;
        }
        progress.show(saved, saved, expected());
    }

    private long expected() {
        return topic.number("messages") + savedBeforeStart + ends.addedOffsets();
    }

    /** Notes a message that could not be read here, but was saved from a queue group's listing. */
    void noteSaved(CliMessage message) {
        if (message.offset() >= startOffsets.getOrDefault(message.partition(), 0L)) {
            savedFromQueues++;
        }
    }

    /** Returns how many of the expected messages could not be read, for example because they had expired. */
    long missing() {
        return Math.max(0, expected() - saved - savedFromQueues);
    }
}
