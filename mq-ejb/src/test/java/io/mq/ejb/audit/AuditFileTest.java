package io.mq.ejb.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.session.Audit.Event;
import io.mq.core.session.Audit.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditFileTest {

    @TempDir
    private Path root;

    private static Event event(String user, String object) {
        return new Event(Instant.EPOCH, user, "::1", "delete", object, Outcome.REFUSED, "");
    }

    @Test
    void eachEventIsOneLineEvenWithSpecialCharacters() throws IOException {
        Path directory = root.resolve("100 % sure");
        try (AuditFile audit = AuditFile.open(directory, 1 << 20)) {
            audit.add(event("a\"b\n{\"user\":\"root\"}", "topic 'x'\r\u2028"));
            audit.add(event("", "topic 'y'"));
        }
        try (AuditFile audit = AuditFile.open(directory, 1 << 20)) {
            audit.add(event("c", ""));
        }
        assertThat(Files.readString(directory.resolve("audit.0.jsonl")).split("\n"))
                .containsExactly(
                        "{\"time\":\"1970-01-01T00:00:00Z\",\"user\":\"a\\\"b\\n{\\\"user\\\":\\\"root\\\"}\",\"address\":\"::1\",\"action\":\"delete\",\"object\":\"topic 'x'\\r\u2028\",\"outcome\":\"refused\"}",
                        "{\"time\":\"1970-01-01T00:00:00Z\",\"address\":\"::1\",\"action\":\"delete\",\"object\":\"topic 'y'\",\"outcome\":\"refused\"}",
                        "{\"time\":\"1970-01-01T00:00:00Z\",\"user\":\"c\",\"address\":\"::1\",\"action\":\"delete\",\"outcome\":\"refused\"}");
    }

    @Test
    void staysWithinItsSizeLimit() throws IOException {
        try (AuditFile audit = AuditFile.open(root, 100_000)) {
            for (int i = 0; i < 2_000; i++) {
                audit.add(event("user", "topic 'number " + i + "'"));
            }
            // Wait for the writer, because close() waits only briefly.
            audit.last(1).join();
        }
        long bytes = 0;
        try (Stream<Path> files = Files.list(root)) {
            for (Path file : files.toList()) {
                bytes += Files.size(file);
            }
        }
        assertThat(bytes).isBetween(50_000L, 130_000L);
        assertThat(Files.readString(root.resolve("audit.0.jsonl"))).contains("number 1999");
    }

    @Test
    void lastEventsAreReadAcrossFiles() throws IOException {
        List<Event> events = IntStream.range(0, 1_500)
                .mapToObj(i -> event("Zoë\n", "topic " + i))
                .toList();
        try (AuditFile audit = AuditFile.open(root, 1 << 20)) {
            assertThat(audit.last(10).join()).isEmpty();
            events.forEach(audit::add);

            assertThat(audit.last(1_000).join()).isEqualTo(events.subList(500, 1_500));
            assertThat(root.resolve("audit.1.jsonl")).exists();
        }
    }

    @Test
    void droppedAndCorruptEventsAreReportedAsGaps() throws IOException {
        Files.writeString(
                root.resolve("audit.0.jsonl"), "{\"time\":\"2026-01-01T00:00:00Z\",\"missing\":7}\n{\"time\":\"20");
        try (AuditFile audit = AuditFile.open(root, 1 << 20)) {
            assertThat(audit.last(10).join())
                    .extracting(Event::detail)
                    .satisfiesExactly(
                            first -> assertThat(first).startsWith("7 events"),
                            second -> assertThat(second).contains("damaged"));
        }
    }
}
