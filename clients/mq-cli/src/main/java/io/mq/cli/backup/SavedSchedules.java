package io.mq.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.cli.message.CliMessage;
import io.mq.cli.message.Content;
import io.mq.cli.message.Encoding;
import io.mq.cli.message.Search;
import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.StopRequest;
import io.mq.cli.shell.Units;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads a topic's scheduled messages and repeating schedules for a backup.
 *
 * <p>Messages fall due meanwhile. To miss none, the backup reads the log up to the end that it has after the scheduled
 * messages were listed. {@link #isSaved} recognizes those that are in both.
 */
final class SavedSchedules {

    /** How many of the messages that are due first can be recognized in the log. Each takes about 200 bytes. */
    private static final int RECOGNIZED_MAX = 100_000;

    private final RestClient rest;
    private final String name;
    private final Map<Long, Long> endsBefore = new HashMap<>();
    private final Map<UUID, Queue<Instant>> dueTimesByContent = new HashMap<>();
    private long saved;

    /** @param topic the topic's description from before the listing */
    SavedSchedules(RestClient rest, Json topic) {
        this.rest = rest;
        this.name = topic.text("name");
        topic.objects("partitions").forEach(each -> endsBefore.put(each.number("partition"), each.number("endOffset")));
    }

    void readSchedules(Consumer<Json> file) {
        for (Json listed : rest.list(Route.of("schedules").with("topic", name), "schedules")) {
            rest.find(Route.of("schedules", name, listed.text("name")))
                    .map(SavedSchedules::lineOf)
                    .ifPresent(file);
        }
    }

    private static Json lineOf(Json schedule) {
        Json message = schedule.object("message");
        Json definition = Json.of("encoding", "base64").with("headers", message.object("headers"));
        Stream.of("key", "payload")
                .forEach(member -> definition.with(member, message.find(member).orElse(null)));
        Stream.of("cron", "timeZone", "every", "missed")
                .forEach(member -> definition.with(member, schedule.find(member).orElse(null)));
        return Entry.SCHEDULE
                .line()
                .with("name", schedule.text("name"))
                .with("paused", schedule.text("paused").equals("true"))
                .with("definition", definition);
    }

    /** Returns whether the topic had scheduled messages, so that its log may have grown by them. */
    boolean readMessages(Consumer<Json> file, Consumer<String> onDamage, StopRequest stop) {
        Search.run(rest, Route.of("topics", name, "scheduled"), Long.MAX_VALUE, page -> {
            stop.check();
            page.objects("messages").forEach(message -> file.accept(remembered(message)));
            if (page.number("unreadable") > 0) {
                onDamage.accept("the disk has damaged " + Units.count(page.number("unreadable"), "scheduled message"));
            }
        });
        return saved > 0;
    }

    private Json remembered(Json message) {
        Content content = Content.of(message, Encoding.BASE64);
        if (saved++ < RECOGNIZED_MAX) {
            dueTimesByContent
                    .computeIfAbsent(digest(message.number("partition"), content), first -> new ArrayDeque<>(1))
                    .add(Instant.parse(message.text("dueAt")));
        }
        return Entry.SCHEDULED
                .line()
                .with("partition", message.number("partition"))
                .with("dueAt", message.text("dueAt"))
                .with("message", content.addAsBase64To(Json.empty()));
    }

    /** Returns whether a message of the log is one that was saved as scheduled. Each of those matches once. */
    boolean isSaved(CliMessage message) {
        if (saved == 0 || message.offset() < endsBefore.getOrDefault((long) message.partition(), 0L)) {
            return false;
        }
        Queue<Instant> dueTimes = dueTimesByContent.get(digest(message.partition(), message.content()));
        if (dueTimes == null || dueTimes.isEmpty() || dueTimes.element().isAfter(message.timestamp())) {
            return false;
        }
        dueTimes.remove();
        return true;
    }

    private static UUID digest(long partition, Content content) {
        return UUID.nameUUIDFromBytes(content.addAsBase64To(Json.of("partition", partition))
                .toString()
                .getBytes(UTF_8));
    }
}
