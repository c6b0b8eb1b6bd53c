package io.mq.cli.backup;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.util.ArrayList;
import java.util.List;

/** Restores scheduled messages, and collects the repeating schedules until {@link #startSchedules}. */
final class RestoredSchedules {

    /** These keep a request within the limits of the JSON Lines route. */
    private static final int BATCH_MESSAGES_MAX = 1000;

    private static final int BATCH_CHARS_MAX = 1 << 20;

    private final RestClient rest;
    private final String topic;
    private final List<Json> schedules = new ArrayList<>();
    private final StringBuilder batch = new StringBuilder();
    private int batchMessages;

    RestoredSchedules(RestClient rest, String topic) {
        this.rest = rest;
        this.topic = topic;
    }

    /** Ignores lines of other kinds. */
    void add(Json line) {
        if (Entry.SCHEDULE.matches(line)) {
            schedules.add(line);
        } else if (Entry.SCHEDULED.matches(line)) {
            schedule(line.object("message").with("partition", line.number("partition")), line.text("dueAt"));
        }
    }

    private void schedule(Json message, String dueAt) {
        String text = message.with("dueAt", dueAt) + "\n";
        if (batchMessages == BATCH_MESSAGES_MAX || batch.length() + text.length() > BATCH_CHARS_MAX) {
            flush();
        }
        batch.append(text);
        batchMessages++;
    }

    void flush() {
        if (batchMessages > 0) {
            rest.postLines(Route.of("topics", topic, "messages", "batch"), batch.toString());
        }
        batch.setLength(0);
        batchMessages = 0;
    }

    void startSchedules() {
        for (Json schedule : schedules) {
            Route route = Route.of("schedules", topic, schedule.text("name"));
            if (schedule.text("paused").equals("true")) {
                // With its own timing, the schedule could fall due before it is paused. A declaration keeps the pause.
                rest.send("PUT", route, Json.of("every", "365d"));
                rest.send("POST", route.below("pause"), null);
            }
            Declarations.put(rest, route, schedule.object("definition"), "cron");
        }
    }
}
