package io.mq.ejb.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.file.DiskFile;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.NioDisk;
import io.mq.core.session.Audit.Event;
import io.mq.core.session.Audit.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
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

    /** Lets a file grow only up to a size, and writes what fits of a line that exceeds it. */
    private final class FillingDisk extends ForwardingDisk {

        volatile long fileBytesMax = 150;

        FillingDisk() {
            super(new NioDisk());
        }

        @Override
        public DiskFile open(Path path) throws IOException {
            return new ForwardingFile(super.open(path)) {
                @Override
                public int write(ByteBuffer source, long position) throws IOException {
                    long free = fileBytesMax - position;
                    if (free <= 0) {
                        throw new DiskFullException(root, null);
                    }
                    int written = super.write(source.slice().limit((int) Math.min(free, source.remaining())), position);
                    source.position(source.position() + written);
                    return written;
                }
            };
        }
    }

    @Test
    void eventsWaitWhileTheDiskIsFullAndTheOverflowIsCounted() throws IOException {
        FillingDisk disk = new FillingDisk();
        List<Event> events = IntStream.range(0, 1 + AuditFile.WAITING_MAX + 3)
                .mapToObj(i -> event("u", "topic " + i))
                .toList();
        try (AuditFile audit = AuditFile.open(disk, root, 100 << 20)) {
            audit.add(events.get(0));
            assertThat(audit.last(10).join()).hasSize(1);
            events.stream().skip(1).forEach(audit::add);

            assertThat(audit.last(10).join()).containsExactly(events.get(0));
            assertThat(audit.problems()).singleElement().asString().contains("audit log", "the disk is full");
            assertThat(audit.lost()).isEqualTo(3);

            disk.fileBytesMax = Long.MAX_VALUE;
            List<Event> read = audit.last(events.size()).join();

            assertThat(read.subList(0, read.size() - 1)).isEqualTo(events.subList(0, events.size() - 3));
            assertThat(read.getLast().detail()).startsWith("3 events are missing");
            assertThat(audit.problems()).isEmpty();
            assertThat(root.toFile().list()).containsExactly("audit.0.jsonl");
        }
    }

    @Test
    void eventsThatWaitAtAStopAreCountedOnceAfterTheRestart() throws IOException {
        try (AuditFile audit = AuditFile.open(new FillingDisk(), root, 1 << 20)) {
            IntStream.range(0, 45).forEach(i -> audit.add(event("u", "topic " + i)));
            audit.last(1).join();
            assertThat(root.resolve("unwritten-44"))
                    .as("what a crash would leave")
                    .isEmptyFile();
        }
        for (int lost : new int[] {44, 0}) {
            try (AuditFile audit = AuditFile.open(root, 1 << 20)) {
                assertThat(audit.last(10).join())
                        .hasSize(2)
                        .last()
                        .extracting(Event::detail)
                        .asString()
                        .startsWith("44 events are missing");
                assertThat(audit.lost()).isEqualTo(lost);
            }
        }
    }

    @Test
    void tornLineDoesNotDamageTheNextEvent() throws IOException {
        Files.writeString(root.resolve("audit.0.jsonl"), "{\"time\":\"20");
        try (AuditFile audit = AuditFile.open(root, 1 << 20)) {
            audit.add(event("u", "next"));

            assertThat(audit.last(10).join()).hasSize(2).endsWith(event("u", "next"));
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
