package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.NumberedFile;
import io.mq.core.storage.segment.LogCursor;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.OpenFiles;
import io.mq.core.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks every batch in a partition's segments for corruption, without modifying any file. */
public final class LogInspection {

    /** The number of bytes verified per call to {@link LogSegment#verify}. */
    private static final int STEP_BYTES = 16 << 20;

    private LogInspection() {}

    /**
     * The result of inspecting one segment.
     *
     * @param bytes the size of the file
     * @param damage describes the first corruption found, if any
     */
    public record Report(Path file, long baseOffset, long bytes, Optional<String> damage) {}

    /** Inspects the segments in a partition's directory, except for those that compaction has superseded. */
    public static List<Report> inspect(Disk disk, Path directory) throws IOException {
        List<Report> reports = new ArrayList<>();
        for (SegmentVersion segment : SegmentVersion.current(disk.list(directory))) {
            reports.add(inspectSegment(disk, segment.logIn(directory)));
        }
        return reports;
    }

    private static Report inspectSegment(Disk disk, Path file) throws IOException {
        long base = NumberedFile.numberOf(file);
        long bytes = disk.size(file);
        try {
            verify(disk, file, new LogCursor(base));
            return new Report(file, base, bytes, Optional.empty());
        } catch (CorruptFileException e) {
            return new Report(file, base, bytes, Optional.of(e.damage()));
        }
    }

    /** Moves a cursor from a segment's base offset past its intact batches, and throws at a corrupt one. */
    static void verify(Disk disk, Path file, LogCursor next) throws IOException {
        int bytes = Math.toIntExact(disk.size(file));
        try (OpenFiles files = new OpenFiles(disk, 1)) {
            LogSegment segment = LogSegment.sealed(
                    files, file.getParent(), SegmentVersion.ofLog(file).orElseThrow(), bytes);
            for (int at = 0; at < bytes; ) {
                at = segment.verify(at, STEP_BYTES, next);
            }
        }
    }
}
