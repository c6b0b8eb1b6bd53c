package io.mq.core.journal;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Creates, recycles and deletes journal files. A {@code <sequence>.journal} file holds commands, or has been
 * preallocated for future commands. A {@code <sequence>.spare} file is an old journal file that is kept for reuse,
 * which avoids allocating disk space again.
 *
 * <p>Not thread-safe. {@link JournalFiles} synchronizes access.
 */
final class JournalDirectory {

    private static final String JOURNAL = ".journal";
    private static final String SPARE = ".spare";

    /** Enough for the header, the marks and a few small commands. */
    private static final int FILE_BYTES_MIN = 2 * JournalFile.HEADER_BYTES;

    /** The space that preallocation leaves for a checkpoint, without which no journal file is ever released. */
    private static final long CHECKPOINT_BYTES = 32 << 20;

    private final Disk disk;
    private final Path directory;
    private final int fileBytes;
    private final RandomGenerator salts;

    JournalDirectory(Disk disk, Path directory, int fileBytes, RandomGenerator salts) {
        this.disk = disk;
        this.directory = directory;
        this.fileBytes = fileBytes;
        this.salts = salts;
    }

    /** Returns the files that may hold commands, oldest first. */
    static List<Path> journalFiles(Disk disk, Path directory) throws IOException {
        return withSuffix(disk, directory, JOURNAL);
    }

    /**
     * Prepares a journal file for writing: preallocates or reuses a spare file, writes its header and renames it. Each
     * step is durable before the next begins, so a crash leaves either a spare or a complete journal file.
     */
    JournalFile prepare(long sequence) throws IOException {
        Path spare = directory.resolve(NumberedFile.name(sequence, SPARE));
        List<Path> spares = spareFiles(disk, directory);
        if (!spares.isEmpty()) {
            spare = spares.get(0);
        }
        try (DiskFile file = disk.exists(spare) ? disk.open(spare) : disk.create(spare)) {
            preallocate(file);
            JournalFile.format(file, sequence, salts.nextLong());
        }
        Path named = directory.resolve(NumberedFile.name(sequence, JOURNAL));
        disk.rename(spare, named);
        disk.forceDirectory(directory);
        return JournalFile.open(disk, named, sequence);
    }

    /** On a nearly full disk, the file stays smaller than configured. */
    private void preallocate(DiskFile file) throws IOException {
        if (file.size() > fileBytes) {
            file.truncate(fileBytes);
        }
        long usableBytes = usableBytes();
        // The half includes the file's present size, or each recycling would take another half of the rest.
        long bytes = Math.max(file.size() + Math.min(fileBytes, usableBytes - CHECKPOINT_BYTES), usableBytes / 2);
        JournalFile.extend(file, (int) Math.min(fileBytes, Math.max(FILE_BYTES_MIN, bytes)));
    }

    static List<Path> spareFiles(Disk disk, Path directory) throws IOException {
        return withSuffix(disk, directory, SPARE);
    }

    /** Durably renames a journal file to a spare file. */
    void retire(Path file) throws IOException {
        Path spare = directory.resolve(NumberedFile.name(NumberedFile.numberOf(file), SPARE));
        disk.rename(file, spare);
        disk.forceDirectory(directory);
    }

    /** Deletes the oldest spare files until at most {@code count} remain. */
    void trimSpares(int count) throws IOException {
        List<Path> spares = new ArrayList<>(spareFiles(disk, directory));
        while (spares.size() > count) {
            disk.delete(spares.remove(0));
        }
    }

    long usableBytes() throws IOException {
        return disk.usableBytes(directory);
    }

    void deleteSpares() throws IOException {
        trimSpares(0);
        disk.forceDirectory(directory);
    }

    private static List<Path> withSuffix(Disk disk, Path directory, String suffix) throws IOException {
        return disk.list(directory).stream()
                .filter(file -> NumberedFile.hasSuffix(file, suffix))
                .toList();
    }
}
