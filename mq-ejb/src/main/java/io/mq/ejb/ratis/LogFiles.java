package io.mq.ejb.ratis;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The files of the engine's logs, before the engine opens them. Ratis 3.2.2 is at once too strict and too lenient with
 * them: it does not start where a power cut has torn the last entry; it takes an entry whose length leads past the end of
 * the file for torn, and drops what follows; it drops a file whose header is gone; and what it finds it holds to be on
 * disk, though a process that was killed may have left it to the operating system.
 *
 * <p>So each entry is looked at. Of the file that was written last, a {@linkplain TornTail torn} last entry is cut off,
 * and what is there is forced. Other damage is refused, since it may be in an entry that this replica has acknowledged.
 */
final class LogFiles {

    private static final Logger LOG = System.getLogger(LogFiles.class.getName());

    static final String ADVICE = "start the node with an empty data directory while a majority of the others is there";

    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)(?:\\..*)?");
    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");

    private final Disk disk;

    LogFiles(Disk disk) {
        this.disk = disk;
    }

    /** @param last the index of its last entry; unknown where the file is open */
    private record Segment(Path file, long first, long last) {

        private static final long UNKNOWN = Long.MAX_VALUE;

        static Segment of(Path file) {
            String name = String.valueOf(file.getFileName());
            Matcher open = OPEN.matcher(name);
            if (open.matches()) {
                return new Segment(file, Long.parseLong(open.group(1)), UNKNOWN);
            }
            Matcher closed = CLOSED.matcher(name);
            return closed.matches()
                    ? new Segment(file, Long.parseLong(closed.group(1)), Long.parseLong(closed.group(2)))
                    : null;
        }

        boolean isOpen() {
            return last == UNKNOWN;
        }
    }

    /**
     * Makes the logs of all shards ready for the engine.
     *
     * @param logs has a directory for each shard; may be missing
     * @return the bytes of the largest entry in them, its frame included; 0 where there is none
     * @throws DamagedLogException where an entry is damaged that may have been acknowledged
     */
    int prepare(Path logs) throws IOException {
        int largest = 0;
        for (Path shard : disk.list(logs)) {
            Path current = shard.resolve("current");
            requireVote(current.resolve("raft-meta"));
            List<Segment> segments = segments(current);
            for (int i = 0; i < segments.size(); i++) {
                largest = Math.max(largest, prepare(segments.get(i), i == segments.size() - 1));
            }
        }
        return largest;
    }

    /** The files of one log, the oldest first. */
    private List<Segment> segments(Path current) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (Path file : disk.list(current)) {
            Segment segment = Segment.of(file);
            if (segment != null) {
                segments.add(segment);
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }

    /**
     * Deletes the files that do not continue the checkpoint, so that Ratis can open the rest:
     *
     * <ul>
     *   <li>files before a gap, which remain if the process ends during a purge, because Ratis purges the newest file first;
     *   <li>a log that ends before the checkpoint or has another entry at its index, which remains of a replica that has fetched
     *       a leader's checkpoint. Ratis would append to it, and send its obsolete entries to others as a leader.
     * </ul>
     *
     * @param current where the log's files are; no process may have them open
     * @param checkpoint the last entry that the checkpoint holds
     * @throws DamagedLogException where entries after the checkpoint are missing, for which Ratis would wait for ever
     */
    void fitToCheckpoint(Path current, TermIndex checkpoint) throws IOException {
        List<Segment> segments = segments(current);
        int obsolete = countObsolete(segments, checkpoint);
        // The newest first: what a crash leaves of them is obsolete by the same rules.
        for (int i = obsolete - 1; i >= 0; i--) {
            disk.delete(segments.get(i).file);
            disk.forceDirectory(current);
        }
    }

    /** How many of the oldest files are obsolete. */
    private int countObsolete(List<Segment> segments, TermIndex checkpoint) throws IOException {
        long index = checkpoint.getIndex();
        if (segments.isEmpty() || lastIndex(segments.get(segments.size() - 1)) < index) {
            return segments.size();
        }
        int start = segments.size() - 1;
        while (start > 0 && lastIndex(segments.get(start - 1)) + 1 == segments.get(start).first) {
            start--;
        }
        Segment first = segments.get(start);
        if (first.first > index + 1) {
            throw damaged(
                    first,
                    0,
                    "the log goes on at entry %d, but the checkpoint holds only the entries before %d"
                            .formatted(first.first, index + 1));
        }
        for (int i = start; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            long last = lastIndex(segment);
            if (segment.first <= index && index <= last && termOf(segment) != checkpoint.getTerm()) {
                // Where the leader has overwritten the entries after the checkpoint, those begin a new file.
                return last == index ? i + 1 : segments.size();
            }
        }
        return start;
    }

    /** Ratis begins a new file for each term. */
    private long termOf(Segment segment) throws IOException {
        try (DiskFile file = disk.open(segment.file)) {
            SegmentFrames frames = framesOf(file);
            return frames.termAt(frames.first());
        }
    }

    /** The index of the first entry in one log's files; empty where there are none. */
    OptionalLong firstIndex(Path current) throws IOException {
        return segments(current).stream().mapToLong(Segment::first).min();
    }

    private long lastIndex(Segment segment) throws IOException {
        if (!segment.isOpen()) {
            return segment.last;
        }
        try (DiskFile file = disk.open(segment.file)) {
            SegmentFrames frames = framesOf(file);
            long next = segment.first;
            for (int position = frames.first(); !frames.isEndAt(position); position = (int) frames.endOf(position)) {
                next++;
            }
            return next - 1;
        }
    }

    private static SegmentFrames framesOf(DiskFile file) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
        file.readFully(content, 0);
        return new SegmentFrames(content.array());
    }

    /**
     * The engine leaves the file empty where the disk was full when it noted a term or a vote. A node that does not know
     * what it has voted might vote twice.
     */
    private void requireVote(Path file) throws IOException {
        if (disk.exists(file) && disk.size(file) == 0) {
            throw new DamagedLogException(
                    "%s is empty, so this node does not know any more what it has voted: its disk was full, or failed; %s"
                            .formatted(file, ADVICE));
        }
    }

    private int prepare(Segment segment, boolean isNewest) throws IOException {
        try (DiskFile file = disk.open(segment.file)) {
            SegmentFrames frames = framesOf(file);
            if (!frames.hasHeader()) {
                requireNothingBehindTheHeader(segment, frames);
                return 0;
            }
            int largest = 0;
            int position = frames.first();
            long index = segment.first;
            while (index <= segment.last && !frames.isEndAt(position) && frames.isWholeAt(position)) {
                int end = (int) frames.endOf(position);
                largest = Math.max(largest, end - position);
                position = end;
                index++;
            }
            if (segment.isOpen() ? !frames.isEndAt(position) : index <= segment.last) {
                if (!isNewest || !segment.isOpen() || !new TornTail(frames, position, index).isTorn()) {
                    throw damaged(segment, position, "entry %d is damaged".formatted(index));
                }
                LOG.log(
                        Level.WARNING,
                        "{0}@{1}: entry {2} was torn by a power cut before it was acknowledged, and is cut off",
                        segment.file,
                        Integer.toString(position),
                        Long.toString(index));
                file.truncate(position);
            }
            if (segment.isOpen()) {
                file.force();
            }
            return largest;
        }
    }

    /** A header is forced before the first entry is written, so nothing is there where its write was torn. */
    private static void requireNothingBehindTheHeader(Segment segment, SegmentFrames frames) throws IOException {
        if (!frames.isEndAt(frames.first())) {
            throw damaged(segment, 0, "the header is not one");
        }
    }

    private static DamagedLogException damaged(Segment segment, int position, String damage) {
        return new DamagedLogException("%s@%d: %s; %s".formatted(segment.file, position, damage, ADVICE));
    }
}
