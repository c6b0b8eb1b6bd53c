package io.mq.cli.backup;

import io.mq.cli.message.CliMessage;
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
import java.util.LinkedHashMap;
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
    private final Map<Integer, Long> nextOffsets = new TreeMap<>();

    /**
     * The end offset of each partition whose kept messages have not been read yet. Kept messages are copies of
     * unsettled messages that retention has deleted from the log.
     */
    private final Map<Integer, Long> pendingKeptReads = new LinkedHashMap<>();

    private long saved;
    private long savedBeforeStart;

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
            pendingKeptReads.put(number, partition.number("endOffset"));
        }
    }

    void readInto(Sink file, StopRequest stop) {
        // Retention keeps running during the backup, so a message may move from the log to the kept messages at any
        // time. To miss none, wait until the first message arrives from a partition's log. Then save the kept messages
        // with lower offsets, followed by that first message.
        Sink log = message -> {
            if (pendingKeptReads.remove(message.partition()) != null) {
                readKept(message.partition(), message.offset(), file, stop);
            }
            save(message, file);
            nextOffsets.put(message.partition(), message.offset() + 1);
        };
        try {
            new LogReader(ReadSpec.whole(topic.text("name")), log, stop).read(rest, List.of(topic));
        } catch (CorruptReadException e) {
            // Corruption ends a gRPC stream. Fall back to REST fetches, which report the corrupt offsets and can resume
            // after them.
            for (Json partition : topic.objects("partitions")) {
                int number = (int) partition.number("partition");
                Route route = messagesOf(number).with("max", FETCH_MESSAGES_MAX);
                fetch(route, number, nextOffsets.get(number), partition.number("endOffset"), log, stop);
            }
        }
        pendingKeptReads.forEach((partition, end) -> readKept(partition, end, file, stop));
    }

    private Route messagesOf(int partition) {
        return Route.of("topics", topic.text("name"), "partitions", partition, "messages");
    }

    private void readKept(int partition, long toExclusive, Sink file, StopRequest stop) {
        fetch(messagesOf(partition).below("kept"), partition, 0L, toExclusive, message -> save(message, file), stop);
    }

    /** @param fromInclusive the first offset to read, or null to start at the oldest message */
    private void fetch(Route route, int partition, Long fromInclusive, long toExclusive, Sink sink, StopRequest stop) {
        for (Long next = fromInclusive; next == null || next < toExclusive; ) {
            stop.check();
            try {
                List<CliMessage> page = rest.get(route.with("offset", next)).objects("messages").stream()
                        .map(message -> CliMessage.of(topic.text("name"), message.with("partition", partition)))
                        .toList();
                page.stream().filter(message -> message.offset() < toExclusive).forEach(sink::accept);
                next = page.isEmpty() ? toExclusive : page.get(page.size() - 1).offset() + 1;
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
        return topic.number("messages") + savedBeforeStart;
    }

    long saved() {
        return saved;
    }

    /** Returns how many of the expected messages could not be read, for example because they had expired. */
    long missing() {
        return Math.max(0, expected() - saved);
    }
}
