package io.mq.ejb.audit;

import io.mq.core.session.Audit.Event;
import io.mq.core.session.Audit.Outcome;
import jakarta.json.Json;
import jakarta.json.JsonException;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Reads the most recent events of an {@link AuditFile}. Reads only the end of each file, because the files can be very
 * large.
 */
final class AuditTail {

    /**
     * How many bytes to read from the end of a file at first. The amount is doubled until it contains enough lines,
     * which have about 200 bytes each.
     */
    private static final int SPAN_BYTES_MIN = 32 << 10;

    /** Limits the read, so that a corrupt file without line breaks cannot fill the heap. */
    private static final int SPAN_BYTES_MAX = 8 << 20;

    private static final JsonReaderFactory READERS = Json.createReaderFactory(Map.of());

    private AuditTail() {}

    /**
     * Returns up to {@code eventsMax} of the most recent events, oldest first.
     *
     * @param files the audit files, newest first
     */
    static List<Event> read(List<Path> files, int eventsMax) {
        List<String> lines = new ArrayList<>();
        for (Path file : files) {
            if (lines.size() < eventsMax && Files.exists(file)) {
                lines.addAll(0, lastLines(file, eventsMax - lines.size()));
            }
        }
        return lines.stream().map(AuditTail::event).toList();
    }

    private static List<String> lastLines(Path path, int count) {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            for (int span = SPAN_BYTES_MIN; ; span *= 2) {
                byte[] end = new byte[(int) Math.min(span, file.length())];
                file.seek(file.length() - end.length);
                file.readFully(end);
                List<String> lines =
                        new String(end, StandardCharsets.UTF_8).lines().toList();
                // The first line read may be incomplete, so one extra line is needed.
                if (lines.size() > count || end.length < span || span >= SPAN_BYTES_MAX) {
                    return lines.subList(Math.max(0, lines.size() - count), lines.size());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Event event(String line) {
        try (JsonReader reader = READERS.createReader(new StringReader(line))) {
            JsonObject json = reader.readObject();
            Instant time = Instant.parse(json.getString("time", ""));
            if (json.containsKey("missing")) {
                return gap(time, json.get("missing") + " events are missing: the disk was full, failing or too slow");
            }
            return new Event(
                    time,
                    json.getString("user", ""),
                    json.getString("address", ""),
                    json.getString("action", ""),
                    json.getString("object", ""),
                    Outcome.valueOf(json.getString("outcome", "").toUpperCase(Locale.ROOT)),
                    json.getString("detail", ""));
        } catch (JsonException | DateTimeException | IllegalArgumentException e) {
            return gap(Instant.EPOCH, "a line is damaged; look at it in audit/ in the data directory");
        }
    }

    /** Creates a placeholder event that shows the reader of the audit log where events are missing. */
    private static Event gap(Instant time, String why) {
        return new Event(time, "", "", "audit", "", Outcome.FAILED, why);
    }
}
