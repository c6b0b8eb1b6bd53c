package io.mq.core.journal;

import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks each journal file for corruption, without modifying it. Does not check for gaps between files. */
public final class JournalInspection {

    private JournalInspection() {}

    /**
     * The result of inspecting one file.
     *
     * @param firstIndex the index of the first command in the first intact block, or 0 if no block is intact
     * @param nextIndex the index that follows the last intact block
     * @param bytes the total size of the intact blocks
     * @param damage describes the first corruption found, if any. An invalid block counts as corrupt only if an intact
     *     block follows it; otherwise it may be a torn write.
     */
    public record Report(Path file, long firstIndex, long nextIndex, int blocks, long bytes, Optional<String> damage) {}

    /** Returns the sequence number of the newest journal file, or 0 if there are no files. */
    public static long newestFile(Disk disk, Path directory) throws IOException {
        List<Path> files = JournalDirectory.journalFiles(disk, directory);
        return files.isEmpty() ? 0 : NumberedFile.numberOf(files.getLast());
    }

    public static List<Report> inspect(Disk disk, Path directory) throws IOException {
        List<Report> reports = new ArrayList<>();
        for (Path path : JournalDirectory.journalFiles(disk, directory)) {
            try (DiskFile file = disk.open(path)) {
                reports.add(inspect(path, file));
            }
        }
        return reports;
    }

    private static Report inspect(Path path, DiskFile file) throws IOException {
        long salt;
        try {
            salt = JournalFile.readSalt(file, path, NumberedFile.numberOf(path));
        } catch (CorruptFileException e) {
            return new Report(path, 0, 0, 0, 0, Optional.of(e.damage()));
        }
        long end = file.size();
        long firstIndex = 0;
        long nextIndex = 0;
        int blocks = 0;
        long bytes = 0;
        long gapAt = -1;
        Optional<String> damage = Optional.empty();
        for (long at = JournalFile.HEADER_BYTES; at >= 0; ) {
            JournalBlock block = JournalBlock.read(file, at, end, salt);
            if (block == null) {
                gapAt = gapAt < 0 ? at : gapAt;
                at = JournalReplay.nextBlockCandidate(file, at + 8, end, salt);
                continue;
            }
            if (gapAt >= 0 && damage.isEmpty()) {
                damage = Optional.of("@%d: no intact block, but one at %d".formatted(gapAt, at));
            }
            firstIndex = blocks == 0 ? block.firstIndex() : firstIndex;
            nextIndex = block.nextIndex();
            blocks++;
            bytes += block.paddedSize();
            at += block.paddedSize();
        }
        return new Report(path, firstIndex, nextIndex, blocks, bytes, damage);
    }
}
