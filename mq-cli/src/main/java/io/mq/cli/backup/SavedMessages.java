package io.mq.cli.backup;

import io.mq.cli.message.LogReader;
import io.mq.cli.message.Reading;
import io.mq.cli.message.Received;
import io.mq.cli.message.Sink;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Progress;
import io.mq.cli.shell.Stop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads a topic for a backup. Each partition begins with the unsettled messages that queue groups keep beyond retention. */
final class SavedMessages {

    private final RestClient rest;
    private final Json topic;
    private final Progress progress;
    private final Map<Integer, Long> startOffsets = new TreeMap<>();

    /** The end offsets of the partitions whose kept messages have not been read yet. */
    private final Map<Integer, Long> unvisited = new LinkedHashMap<>();

    private long saved;
    private long savedBeforeStart;

    /** @param topic the node's description of it */
    SavedMessages(RestClient rest, Json topic, Progress progress) {
        this.rest = rest;
        this.topic = topic;
        this.progress = progress;
        for (Json partition : topic.objects("partitions")) {
            int number = (int) partition.number("partition");
            startOffsets.put(number, partition.number("startOffset"));
            unvisited.put(number, partition.number("endOffset"));
        }
    }

    void readInto(Sink file, Stop stop) {
        // Kept messages are read once the log's first message is known, because retention may move on until then.
        Sink log = message -> {
            if (unvisited.remove(message.partition()) != null) {
                readKept(message.partition(), message.offset(), file, stop);
            }
            save(message, file);
        };
        new LogReader(Reading.whole(topic.text("name")), log, stop).read(rest, topic);
        unvisited.forEach((partition, end) -> readKept(partition, end, file, stop));
    }

    private void readKept(int partition, long toExclusive, Sink file, Stop stop) {
        String name = topic.text("name");
        Route kept = Route.of("topics", name, "partitions", partition, "messages", "kept");
        for (long next = 0; next < toExclusive; ) {
            stop.check();
            List<Received> page = rest.get(kept.with("offset", next)).objects("messages").stream()
                    .map(message -> Received.of(name, message.with("partition", partition)))
                    .toList();
            page.stream().filter(message -> message.offset() < toExclusive).forEach(message -> save(message, file));
            next = page.isEmpty() ? toExclusive : page.get(page.size() - 1).offset() + 1;
        }
    }

    private void save(Received message, Sink file) {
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

    /** Messages that the topic had when it was described, and that were not delivered. */
    long missing() {
        return Math.max(0, expected() - saved);
    }
}
