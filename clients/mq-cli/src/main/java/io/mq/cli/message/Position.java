package io.mq.cli.message;

import io.mq.cli.shell.Json;
import io.mq.cli.shell.Units;
import io.mq.client.StartFrom;
import java.time.Instant;
import java.util.Optional;

/**
 * A position in each partition: the end, an offset or a time. If none of these is set, it is the beginning.
 */
public record Position(boolean isLatest, Optional<Long> offset, Optional<Instant> time) {

    public static final Position EARLIEST = new Position(false, Optional.empty(), Optional.empty());

    public static final Position LATEST = new Position(true, Optional.empty(), Optional.empty());

    public static final String FORMS =
            "earliest, latest, an offset, a timestamp with a time zone, or an age such as 90m";

    public static Position parse(String text) {
        if (text.matches("(?i)earliest|beginning|oldest|start")) {
            return EARLIEST;
        }
        if (text.matches("(?i)latest|end|newest|now")) {
            return LATEST;
        }
        if (text.matches("\\d{1,18}")) {
            return new Position(false, Optional.of(Long.valueOf(text)), Optional.empty());
        }
        // kcat's timestamp syntax: "s@" followed by milliseconds since the Unix epoch.
        if (text.matches("(?i)s@\\d{1,14}")) {
            return new Position(
                    false, Optional.empty(), Optional.of(Instant.ofEpochMilli(Long.parseLong(text.substring(2)))));
        }
        if (text.matches("\\d+:\\d+")) {
            String[] parts = text.split(":", 2);
            throw new IllegalArgumentException(
                    "'%s' is not one position; write the offset alone (%s), and add '--partition %s'"
                            .formatted(text, parts[1], parts[0]));
        }
        if (text.matches("\\d+(\\.\\.|-)\\d+|e@\\d+")) {
            throw new IllegalArgumentException(
                    "'%s' is not one position; 'mq consume' takes a range as in '--partition 0 --from 10 --to 20'"
                            .formatted(text));
        }
        if (text.matches("-\\d+")) {
            throw new IllegalArgumentException(
                    "use 'mq tail TOPIC -n %s' to show the last messages".formatted(text.substring(1)));
        }
        try {
            return new Position(false, Optional.empty(), Optional.of(Units.parseTime(text)));
        } catch (IllegalArgumentException e) {
            // For "6M", the list of forms would suggest "6m" to a user who means months.
            throw text.matches("\\d+M") ? e : new IllegalArgumentException("'%s' is not %s".formatted(text, FORMS), e);
        }
    }

    /** Returns whether this position is known to come later. An offset and a time cannot be compared. */
    public boolean isAfter(Position other) {
        return (offset.isPresent() && other.offset.isPresent() && offset.get() > other.offset.get())
                || (time.isPresent() && other.time.isPresent() && time.get().isAfter(other.time.get()));
    }

    /** Returns this position as the JSON body of a seek request. */
    public Json toJson() {
        return offset.map(at -> Json.of("offset", at))
                .or(() -> time.map(at -> Json.of("time", at)))
                .orElse(Json.of("to", isLatest ? "latest" : "earliest"));
    }

    StartFrom toStart() {
        return offset.map(StartFrom::offset)
                .or(() -> time.map(StartFrom::time))
                .orElse(isLatest ? StartFrom.latest() : StartFrom.earliest());
    }
}
