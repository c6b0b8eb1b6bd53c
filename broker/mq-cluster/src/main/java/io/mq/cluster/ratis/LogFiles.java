package io.mq.cluster.ratis;

import io.mq.cluster.ratisfixes.VoteFile;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Checks and repairs the Ratis segment files before Ratis opens them. Recovery in Ratis has these problems:
 *
 * <ul>
 *   <li>It fails to start if a power failure tore the last entry.
 *   <li>It treats an entry whose length points past the end of the file as torn, and drops all following entries.
 *   <li>It drops a file whose header is missing.
 *   <li>It assumes that the files are durable, although a killed process may have left data in the page cache.
 * </ul>
 *
 * <p>This class therefore verifies every entry. It truncates a {@linkplain TornTail torn} last entry from the newest
 * file, and fsyncs that file. Any other corruption fails the start, because this replica may have acknowledged the
 * affected entry.
 */
record LogFiles(Disk disk) {

    static final String CONFIGURATION = "raft-meta.conf";

    private static final Logger LOG = System.getLogger(LogFiles.class.getName());

    static final String ADVICE =
            "start the node with an empty data directory while a majority of the other nodes is running; if the majority is lost for good, run 'mq recover --data-dir DIR'";

    private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)(?:\\..*)?");
    private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");

    /** @param last the index of the segment's last entry, or {@link #UNKNOWN} for an open segment */
    record Segment(Path file, long first, long last) {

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
     * Verifies and repairs the Raft logs of all shards.
     *
     * @param logs the directory with one subdirectory per shard; need not exist
     * @return the size in bytes of the largest entry including its framing, or 0 if there are no entries
     * @throws DamagedLogException if an entry that may have been acknowledged is corrupt
     */
    int prepare(Path logs) throws IOException {
        int largest = 0;
        for (Path shard : disk.list(logs)) {
            largest = Math.max(largest, prepareLog(shard.resolve("current")));
        }
        return largest;
    }

    /** Like {@link #prepare(Path)}, for the directory of one closed log's segment files. */
    int prepareLog(Path current) throws IOException {
        requireVote(current.resolve(VoteFile.NAME));
        Path configuration = current.resolve(CONFIGURATION);
        if (disk.status(configuration).isPresent() && !hasConfiguration(configuration)) {
            // A full disk can leave the file empty or cut off. Without it, Ratis finds the configuration in the log.
            disk.delete(configuration);
        }
        List<Segment> segments = segments(current);
        int largest = 0;
        for (int i = 0; i < segments.size(); i++) {
            largest = Math.max(largest, prepare(segments.get(i), i == segments.size() - 1));
        }
        return largest;
    }

    /** Returns the segment files of one log, oldest first. */
    List<Segment> segments(Path current) throws IOException {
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
     * Deletes obsolete segment files, so that Ratis opens a log that continues seamlessly from the checkpoint. Files
     * are obsolete in two cases:
     *
     * <ul>
     *   <li>Files before a gap. A crash during a purge leaves a gap, because Ratis purges the newest file first.
     *   <li>A log that ends before the checkpoint, or has a different entry at the checkpoint's index. This happens
     *     after the replica has fetched a snapshot. Ratis would append to that log and, as a leader, replicate its
     *     obsolete entries.
     * </ul>
     *
     * @param current the directory of the segment files, which must not be open in any process
     * @param checkpoint the last entry that the checkpoint covers
     * @throws DamagedLogException if entries after the checkpoint are missing; Ratis would wait for them forever
     */
    void fitToCheckpoint(Path current, TermIndex checkpoint) throws IOException {
        List<Segment> segments = segments(current);
        int obsolete = countObsolete(segments, checkpoint);
        // Delete the newest file first, so that after a crash in this loop the remaining files are still recognized as
        // obsolete.
        for (int i = obsolete - 1; i >= 0; i--) {
            disk.delete(segments.get(i).file);
            disk.forceDirectory(current);
        }
    }

    /** Returns how many segments, counted from the oldest, are obsolete. */
    private int countObsolete(List<Segment> segments, TermIndex checkpoint) throws IOException {
        long index = checkpoint.getIndex();
        if (segments.isEmpty() || lastIndex(segments.getLast()) < index) {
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
                    "the Raft log continues at entry %d, but the checkpoint holds only the entries before %d"
                            .formatted(first.first, index + 1));
        }
        for (int i = start; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            long last = lastIndex(segment);
            if (segment.first <= index && index <= last && termOf(segment) != checkpoint.getTerm()) {
                // This segment's entry at the checkpoint's index has a different term than the checkpoint. If that
                // entry is the segment's last, the later segments came from the new leader, so keep them. Otherwise the
                // whole log is obsolete.
                return last == index ? i + 1 : segments.size();
            }
        }
        return start;
    }

    /** Returns the term of all entries in a segment. Ratis starts a new segment for each term. */
    private long termOf(Segment segment) throws IOException {
        try (DiskFile file = disk.open(segment.file)) {
            SegmentFrames frames = framesOf(file);
            return frames.termAt(frames.first());
        }
    }

    /** Returns the index of the first entry in a log's segment files, or empty if there are no files. */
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

    static SegmentFrames framesOf(DiskFile file) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
        file.readFully(content, 0);
        return new SegmentFrames(content.array());
    }

    /**
     * Fails if the file with the Raft term and vote is empty, as a full disk could leave it up to mq 0.5.0. A node
     * that has lost its vote could vote twice in one term.
     */
    private void requireVote(Path file) throws IOException {
        if (disk.status(file).filter(found -> found.bytes() == 0).isPresent()) {
            throw new DamagedLogException(
                    "%s is empty, so this node has lost the record of its vote: its disk was full or failed; %s"
                            .formatted(file, ADVICE));
        }
    }

    private static boolean hasConfiguration(Path file) throws IOException {
        try {
            return LogEntryProto.parseFrom(Files.readAllBytes(file)).hasConfigurationEntry();
        } catch (InvalidProtocolBufferException _) {
            return false;
        }
    }

    private int prepare(Segment segment, boolean isNewest) throws IOException {
        try (DiskFile file = disk.open(segment.file)) {
            SegmentFrames frames = framesOf(file);
            if (!frames.hasHeader()) {
                requireNoDataAfterHeader(segment, frames);
                return 0;
            }
            int largest = 0;
            int position = frames.first();
            long index = segment.first;
            while (index <= segment.last && !frames.isEndAt(position) && frames.isValidAt(position)) {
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
                        "{0}@{1}: truncating entry {2}, which was torn by a power failure before it was acknowledged",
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

    /**
     * Fails if a segment without a valid header contains data. The header is fsynced before the first entry is written,
     * so data after an invalid header indicates corruption, not a torn write.
     */
    private static void requireNoDataAfterHeader(Segment segment, SegmentFrames frames) throws IOException {
        if (!frames.isEndAt(frames.first())) {
            throw damaged(segment, 0, "the header is invalid");
        }
    }

    private static DamagedLogException damaged(Segment segment, int position, String damage) {
        return new DamagedLogException("%s@%d: %s; %s".formatted(segment.file, position, damage, ADVICE));
    }
}
