package io.mq.cluster.ratis;

import io.mq.core.file.Disk;
import io.mq.core.file.PropertiesFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * Persists the terms of a Raft log's committed entries, including purged entries. To send the first entry of its log to
 * a follower, a leader must name the term of the preceding, purged entry. It must be able to do so after a restart too.
 *
 * <p>Only one thread at a time may write. Any thread may read.
 */
final class TermHistory {

    /**
     * The number of terms to keep. Only terms with a committed entry count, so failed elections do not use up the
     * limit. In practice no follower falls this many terms behind.
     */
    private static final int TERMS_MAX = 1_000;

    private final Disk disk;
    private final Path file;

    /** Maps the first known index of each term to that term. */
    private final ConcurrentNavigableMap<Long, Long> terms = new ConcurrentSkipListMap<>();

    private TermHistory(Disk disk, Path file) {
        this.disk = disk;
        this.file = file;
    }

    /** @throws IOException if the file exists but cannot be read */
    static TermHistory open(Disk disk, Path file) throws IOException {
        TermHistory history = new TermHistory(disk, file);
        if (disk.exists(file)) {
            try {
                PropertiesFile.read(disk, file)
                        .forEach((index, term) ->
                                history.terms.put(Long.parseLong((String) index), Long.parseLong((String) term)));
            } catch (IllegalArgumentException e) {
                throw new IOException(
                        "%s is damaged; start the node with an empty data directory while the other nodes are running; if the majority is lost for good, run 'mq recover --data-dir DIR'"
                                .formatted(file),
                        e);
            }
        }
        return history;
    }

    /**
     * Records the term of an entry. A new term is durable when this method returns.
     *
     * @param index the entry's index. The call does nothing if a later index is already recorded, as happens during a
     *     replay.
     */
    void recordTerm(long term, long index) throws IOException {
        Map.Entry<Long, Long> last = terms.lastEntry();
        if (last == null ? index >= 0 : last.getKey() < index && last.getValue() != term) {
            terms.put(index, term);
            if (terms.size() > TERMS_MAX) {
                terms.pollFirstEntry();
            }
            save();
        }
    }

    private void save() throws IOException {
        String content = terms.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue() + "\n")
                .collect(Collectors.joining());
        disk.replace(file, content.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the term of an entry, or empty if the entry precedes the recorded history. */
    OptionalLong termOf(long index) {
        Map.Entry<Long, Long> found = terms.floorEntry(index);
        return found == null ? OptionalLong.empty() : OptionalLong.of(found.getValue());
    }
}
