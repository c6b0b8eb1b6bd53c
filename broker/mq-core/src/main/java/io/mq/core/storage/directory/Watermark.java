package io.mq.core.storage.directory;

import io.mq.core.file.Disk;
import io.mq.core.file.NumberedFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An increasing number that records a shard's progress, such as the index of its last checkpoint. It is stored next to
 * the segments, outside the checkpoint and the journal. Startup can therefore use it to detect that the checkpoint or
 * the journal has been replaced by an older copy.
 *
 * <p>The number is stored as the name of an empty file. It is updated after the event that it records, and is never
 * fsynced. A stale or missing watermark only weakens the check, and never prevents startup.
 */
public final class Watermark {

    private static final Logger LOG = System.getLogger(Watermark.class.getName());

    private final Disk disk;
    private final Path directory;
    private final String suffix;

    public Watermark(Disk disk, Path directory, String suffix) {
        this.disk = disk;
        this.directory = directory;
        this.suffix = suffix;
    }

    /** Returns the stored number, or 0 if none has been stored. */
    public long read() throws IOException {
        return find().map(NumberedFile::numberOf).orElse(0L);
    }

    private Optional<Path> find() throws IOException {
        return disk.list(directory).stream()
                .filter(file -> file.getFileName().toString().matches("0\\d{19}" + Pattern.quote(suffix)))
                .max(Comparator.naturalOrder());
    }

    public void clear() throws IOException {
        // A power failure during a rename can leave both names.
        for (Optional<Path> present = find(); present.isPresent(); present = find()) {
            disk.delete(present.get());
        }
    }

    /** Raises the stored number. Call this only after the recorded event is durable, and from one thread at a time. */
    public void advanceTo(long number) {
        Path next = directory.resolve(NumberedFile.name(number, suffix));
        try {
            Optional<Path> present = find();
            if (number <= present.map(NumberedFile::numberOf).orElse(0L)) {
                return;
            }
            if (present.isPresent()) {
                disk.rename(present.get(), next);
            } else {
                disk.createDirectories(directory);
                disk.create(next).close();
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Could not write {0}: {1}", next, e);
        }
    }
}
