package io.mq.ejb.audit;

import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The files of the audit log, which are rotated by size. The JDK's {@code FileHandler} does not fit: after an error it
 * leaves an unknown part of the line in its buffers, and after a failed rotation it discards all further lines.
 *
 * <p>Confined to one thread.
 */
final class AuditDirectory {

    private static final int FILES = 10;

    /** An empty file has the number of unwritten events after this prefix, because a name needs no free disk block. */
    private static final String UNWRITTEN = "unwritten-";

    private final Disk disk;
    private final Path directory;
    private final List<Path> files;
    private final long fileBytesMax;
    private long unwritten;

    AuditDirectory(Disk disk, Path directory, long bytesMax) throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.files = IntStream.range(0, FILES)
                .mapToObj(age -> directory.resolve("audit." + age + ".jsonl"))
                .toList();
        this.fileBytesMax = Math.max(1, bytesMax / FILES);
        openNewest().close();
        for (Path file : disk.list(directory)) {
            String name = file.getFileName().toString();
            if (name.matches(UNWRITTEN + "[1-9]\\d{0,17}")) {
                unwritten = Long.parseLong(name.substring(UNWRITTEN.length()));
            }
        }
    }

    /** Returns the paths of the files, newest first. They need not exist. */
    List<Path> files() {
        return files;
    }

    /** Appends a whole line or nothing. Opens the file anew, because an operator may delete it to free space. */
    void append(String line) throws IOException {
        if (disk.exists(files.get(0)) && disk.size(files.get(0)) >= fileBytesMax) {
            rotate();
        }
        try (DiskFile file = openNewest()) {
            long end = file.size();
            ByteBuffer last = ByteBuffer.allocate(1);
            boolean isTorn = end > 0 && file.readFully(last, end - 1) == 1 && last.get(0) != '\n';
            try {
                file.writeFully(StandardCharsets.UTF_8.encode((isTorn ? "\n" : "") + line + "\n"), end);
            } catch (IOException e) {
                file.truncate(end);
                throw e;
            }
        }
    }

    private DiskFile openNewest() throws IOException {
        if (disk.exists(files.get(0))) {
            return disk.open(files.get(0));
        }
        disk.createDirectories(directory);
        return disk.create(files.get(0));
    }

    /** Renames only up to the first free name, so that retries of a failed rotation push out no further files. */
    private void rotate() throws IOException {
        int free = 1;
        while (free < FILES - 1 && disk.exists(files.get(free))) {
            free++;
        }
        for (int age = free; age > 0; age--) {
            disk.rename(files.get(age - 1), files.get(age));
        }
    }

    /** Returns the number that {@link #setUnwritten} has stored, perhaps before a restart. */
    long unwritten() {
        return unwritten;
    }

    void setUnwritten(long events) throws IOException {
        if (events == unwritten) {
            return;
        }
        Path before = directory.resolve(UNWRITTEN + unwritten);
        Path after = directory.resolve(UNWRITTEN + events);
        if (events == 0) {
            disk.delete(before);
        } else if (disk.exists(before)) {
            disk.rename(before, after);
        } else {
            disk.create(after).close();
        }
        unwritten = events;
    }
}
