package io.mq.core.storage;

import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.NumberedFile;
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

    /** Inspects all segments in a partition's directory. */
    public static List<Report> inspect(Disk disk, Path directory) throws IOException {
        List<Report> reports = new ArrayList<>();
        try (OpenFiles files = new OpenFiles(disk, 1)) {
            for (Path file : disk.list(directory)) {
                if (LogSegment.isLog(file)) {
                    reports.add(inspect(files, directory, file));
                }
            }
        }
        return reports;
    }

    /** Inspects a single segment file in a partition's directory. */
    static Report inspect(Disk disk, Path directory, Path file) throws IOException {
        try (OpenFiles files = new OpenFiles(disk, 1)) {
            return inspect(files, directory, file);
        }
    }

    private static Report inspect(OpenFiles files, Path directory, Path file) throws IOException {
        long base = NumberedFile.numberOf(file);
        long bytes = files.disk().size(file);
        LogSegment segment = LogSegment.sealed(files, directory, base, Math.toIntExact(bytes));
        try {
            for (int at = 0; at < bytes; ) {
                at = segment.verify(at, STEP_BYTES);
            }
            return new Report(file, base, bytes, Optional.empty());
        } catch (CorruptFileException e) {
            return new Report(file, base, bytes, Optional.of(e.damage()));
        }
    }
}
