package io.mq.core.storage;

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
 * A number that only grows, kept beside a shard's segments and apart from its checkpoint and journal. It tells a start what
 * those cannot, such as that one of them was replaced by an older copy.
 *
 * <p>The number is the name of an empty file. It is advanced after the fact and never forced: a watermark that is too low
 * or missing only checks less, and never prevents a start.
 */
public final class Watermark {

    private static final Logger LOG = System.getLogger(Watermark.class.getName());

    private final Disk disk;
    private final Path directory;
    private final String suffix;

    Watermark(Disk disk, Path directory, String suffix) {
        this.disk = disk;
        this.directory = directory;
        this.suffix = suffix;
    }

    /** Returns 0 if it was never advanced. */
    public long read() throws IOException {
        return find().map(NumberedFile::numberOf).orElse(0L);
    }

    private Optional<Path> find() throws IOException {
        return disk.list(directory).stream()
                .filter(file -> file.getFileName().toString().matches("0\\d{19}" + Pattern.quote(suffix)))
                .max(Comparator.naturalOrder());
    }

    public void clear() throws IOException {
        Optional<Path> present = find();
        if (present.isPresent()) {
            disk.delete(present.get());
        }
    }

    /** Call it once what the number stands for is durable. One thread at a time. */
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
