package io.mq.cli.backup;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.StopRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Restores what {@link SavedQueues} has read, once the messages and the groups are restored. */
final class RestoredQueues {

    private static final List<String> FAILED_STATES = List.of("delayed", "parked", "dead");

    /** Until their dead letters are written, the reasons of a batch must fit into the million characters of a partition. */
    private static final int FAILED_MAX = 500;

    /** The limits of the progress route. */
    private static final int RANGES_MAX = 1000;

    private static final int FINISHED_MAX = 100_000;

    private static final Duration DEAD_LETTER_CHECK = Duration.ofMillis(20);
    private static final Duration DEAD_LETTER_TIMEOUT = Duration.ofMinutes(1);

    private final RestClient rest;
    private final String topic;
    private final RestoredOffsets offsets;
    private final StopRequest stop;

    private final List<Json> failed = new ArrayList<>();
    private final List<Json> finished = new ArrayList<>();
    private long finishedCount;

    /** The queue of the pending request. Null before the first line. */
    private Route queue;

    private long partition;

    RestoredQueues(RestClient rest, String topic, RestoredOffsets offsets, StopRequest stop) {
        this.rest = rest;
        this.topic = topic;
        this.offsets = offsets;
        this.stop = stop;
    }

    /** Notes the offsets that {@link #add} will need for a line. */
    void watch(Json line) {
        if (Entry.FAILED.matches(line)) {
            long offset = line.object("message").number("offset");
            offsets.watch(line.number("partition"), offset);
            offsets.watch(line.number("partition"), offset + 1);
        }
        for (Json range : line.objects("finished")) {
            offsets.watch(line.number("partition"), range.number("offset"));
            offsets.watch(line.number("partition"), range.number("endOffset"));
        }
    }

    /** Ignores lines of other kinds. */
    void add(Json line) {
        if (!line.has("group")) {
            return;
        }
        Route target = Route.of("topics", topic, "groups", line.text("group"));
        if (!target.equals(queue) || line.number("partition") != partition) {
            flush();
            queue = target;
            partition = line.number("partition");
        }
        if (Entry.FAILED.matches(line)) {
            addFailed(line);
        }
        for (Json range : line.objects("finished")) {
            addFinished(
                    offsets.of(partition, range.number("offset")), offsets.of(partition, range.number("endOffset")));
        }
    }

    private void addFailed(Json line) {
        Json message = line.object("message");
        long offset = offsets.of(partition, message.number("offset"));
        if (offset == offsets.of(partition, message.number("offset") + 1)) {
            // The message was damaged, and the backup was saved without it.
            return;
        }
        message.with("offset", offset);
        failed.add(line);
        if (line.has("edit") || failed.size() == FAILED_MAX) {
            flush();
        }
    }

    private void addFinished(long fromInclusive, long toExclusive) {
        for (long from = fromInclusive; from < toExclusive; ) {
            long to = Math.min(toExclusive, from + FINISHED_MAX - finishedCount);
            finished.add(Json.of("offset", from).with("endOffset", to));
            finishedCount += to - from;
            from = to;
            if (finishedCount == FINISHED_MAX || finished.size() == RANGES_MAX) {
                flush();
            }
        }
    }

    void flush() {
        if (failed.isEmpty() && finished.isEmpty()) {
            return;
        }
        stop.check();
        // Only dead and parked messages can be edited. Freeing one that is parked with a cause redrives it, which ends
        // its expiry. It then gets its saved state, if it has failed again.
        List<Json> setAside = new ArrayList<>();
        List<Json> freed = new ArrayList<>();
        List<Json> failedAgain = new ArrayList<>();
        for (Json line : failed) {
            Json message = line.object("message");
            if (isRedriven(line)) {
                setAside.add(Json.of("offset", message.number("offset"))
                        .with("state", "parked")
                        .with("cause", "attempts_exhausted")
                        .with("time", Instant.now()));
                freed.add(Json.of("partition", partition).with("offset", message.number("offset")));
                if (FAILED_STATES.contains(message.text("state"))) {
                    failedAgain.add(message);
                }
            } else {
                setAside.add(message);
            }
        }
        send(setAside, List.of());
        setAside.stream()
                .filter(message -> message.text("state").equals("dead"))
                .mapToLong(message -> message.number("offset"))
                .max()
                .ifPresent(this::awaitDeadLetter);
        for (Json line : failed) {
            if (line.has("edit")) {
                long offset = line.object("message").number("offset");
                rest.send("PATCH", queue.below("messages", partition, offset), line.object("edit"));
            }
        }
        if (!freed.isEmpty()) {
            rest.send("POST", queue.below("free"), Json.of("messages", freed));
        }
        send(failedAgain, finished);
        failed.clear();
        finished.clear();
        finishedCount = 0;
    }

    /** A dead message needs another redrive anyway. */
    private static boolean isRedriven(Json line) {
        return line.has(SavedQueues.REDRIVEN)
                && !line.object("message").text("state").equals("dead");
    }

    private void send(List<Json> messages, List<Json> ranges) {
        if (!messages.isEmpty() || !ranges.isEmpty()) {
            rest.send(
                    "POST",
                    queue.below("progress"),
                    Json.of("partition", partition).with("failed", messages).with("finished", ranges));
        }
    }

    /** The node writes dead letters in the background, in offset order. */
    private void awaitDeadLetter(long offset) {
        Route explain = queue.below("explain").with("partition", partition).with("offset", offset);
        long startNanos = System.nanoTime();
        for (Json why = rest.get(explain);
                why.text("state").equals("dead") && !why.has("deadLetter");
                why = rest.get(explain)) {
            if (System.nanoTime() - startNanos > DEAD_LETTER_TIMEOUT.toNanos()) {
                throw ExitException.failed("the node does not write the dead letters; 'mq status' shows its problems");
            }
            stop.awaitRequest(DEAD_LETTER_CHECK);
            stop.check();
        }
    }
}
