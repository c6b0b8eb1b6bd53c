package io.mq.system.chaos;

import io.mq.batch.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Reads a topic from a node's segment files. The node may be running; a partly written batch is ignored. */
final class ReplicaFiles {

    private final Path shards;
    private final String topic;

    ReplicaFiles(Path dataDirectory, String topic) {
        this.shards = dataDirectory.resolve("shards");
        this.topic = topic;
    }

    /** Returns the end offset of a partition, or 0 if it has no segments. */
    long end(int partition) throws IOException {
        List<Path> segments = segments(Integer.toString(partition));
        // Search backwards for a segment with a batch, because the newest segment may still be empty.
        for (Path segment : segments.reversed()) {
            NavigableMap<Long, Integer> batches = new TreeMap<>();
            long end = scan(segment, batches);
            if (!batches.isEmpty()) {
                return end;
            }
        }
        // All earlier segments may be in the object store. A segment is named after its first offset.
        return segments.isEmpty()
                ? 0
                : Long.parseLong(segments.get(0).getFileName().toString().replace(".log", ""));
    }

    /** Returns a map from the base offset of each batch in the log to a checksum of the whole batch. */
    NavigableMap<Long, Integer> checksums(String log) throws IOException {
        NavigableMap<Long, Integer> batches = new TreeMap<>();
        for (Path segment : segments(log)) {
            var _ = scan(segment, batches);
        }
        return batches;
    }

    /** Returns the names of the topic's logs: {@code <partition>}, or {@code <partition>.<number>} for a side log. */
    List<String> logs() throws IOException {
        return directories().stream().map(log -> log.getFileName().toString()).toList();
    }

    /** Returns the segment files of a log, oldest first. */
    private List<Path> segments(String log) throws IOException {
        List<Path> segments = new ArrayList<>();
        for (Path directory : directories()) {
            if (directory.endsWith(log)) {
                list(directory).stream()
                        .filter(path -> path.getFileName().toString().endsWith(".log"))
                        .forEach(segments::add);
            }
        }
        return segments;
    }

    private List<Path> directories() throws IOException {
        List<Path> logs = new ArrayList<>();
        for (Path shard : list(shards)) {
            for (Path directory : list(shard.resolve("topics"))) {
                if (directory.getFileName().toString().matches(Pattern.quote(topic) + "-\\d+")) {
                    list(directory).stream().filter(Files::isDirectory).forEach(logs::add);
                }
            }
        }
        return logs;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.sorted().toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    /**
     * Adds the checksums of a segment's batches to the map. Returns the offset after the last complete batch, or 0 if
     * there is none.
     */
    private static long scan(Path segment, NavigableMap<Long, Integer> batches) throws IOException {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
        } catch (NoSuchFileException e) {
            // Retention has deleted the segment.
            return 0;
        }
        long end = 0;
        for (int at = 0; at < bytes.limit(); ) {
            int size = RecordBatch.frameSize(bytes, at);
            if (size < 0 || size > bytes.limit() - at) {
                return end;
            }
            ByteBuffer frame = bytes.slice(at, size);
            RecordBatch batch = RecordBatch.wrap(frame);
            if (batch.damage().isPresent()) {
                return end;
            }
            CRC32C crc = new CRC32C();
            crc.update(frame);
            batches.put(batch.baseOffset(), (int) crc.getValue());
            end = batch.nextOffset();
            at += size;
        }
        return end;
    }
}
