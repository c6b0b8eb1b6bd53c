package io.mq.core.journal;

import io.mq.core.file.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/** Writes a journal without commands, because {@link JournalReplay} refuses a checkpoint that has no journal. */
public final class EmptyJournal {

    /** Enough for the header and the start mark. The node continues in a new file of the configured size. */
    private static final int FILE_BYTES = 2 * JournalFile.HEADER_BYTES;

    private EmptyJournal() {}

    /** Durably creates the journal that follows a checkpoint. The directory must be empty or missing. */
    public static void write(Disk disk, Path directory, long appliedIndex, RandomGenerator salts) throws IOException {
        disk.createDirectories(directory);
        try (JournalFile file = new JournalDirectory(disk, directory, FILE_BYTES, salts).prepare(1)) {
            file.append(JournalBlock.mark(file.salt(), appliedIndex + 1, JournalBlock.START));
            file.force();
        }
    }
}
