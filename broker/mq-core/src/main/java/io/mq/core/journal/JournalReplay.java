package io.mq.core.journal;

import io.mq.core.command.Command;
import io.mq.core.command.StateMachine;
import io.mq.core.error.BrokerException;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFile;
import io.mq.core.file.NumberedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Replays the journal at startup. Reads the files from oldest to newest, and applies the commands that follow the
 * checkpoint.
 *
 * <p>Recovery rule: command indexes are consecutive across blocks and files. A torn block at the end was never
 * acknowledged, and is ignored. The replay fails in these cases:
 *
 * <ul>
 *   <li>An intact block follows a gap in the indexes. Acknowledged commands are missing.
 *   <li>The last file has an end marker. The marker is written only after the next file exists, so a file is missing.
 *   <li>A file ends before the command that the {@link JournalProgress} records. Its end was destroyed, not torn.
 *   <li>The journal has no files or ends before the checkpoint's index. It does not belong to this checkpoint.
 * </ul>
 */
public final class JournalReplay {

    private static final int SCAN_BYTES = 1 << 16;

    private final Disk disk;
    private final Path directory;
    private final StateMachine stateMachine;

    /** The index of the next command to apply. */
    private long expectedIndex;

    /** One more than the highest command index read from the journal so far. */
    private long reachedIndex;

    private long commands;
    private long bytes;

    /**
     * The position at which the replay first failed to read a block, for error messages. Reset to null by each intact
     * block.
     */
    private Place gap;

    /** The position of the end marker in the most recently read file, or null if that file has no end marker. */
    private Place endMark;

    private record Place(Path file, long position) {}

    /**
     * The result of a replay.
     *
     * @param nextIndex the index for the next new command
     */
    public record Result(long nextIndex, long commands, long bytes) {}

    private JournalReplay(Disk disk, Path directory, long appliedIndex, StateMachine stateMachine) {
        this.disk = disk;
        this.directory = directory;
        this.stateMachine = stateMachine;
        this.expectedIndex = appliedIndex + 1;
    }

    /**
     * Performs a dry run of the replay. This detects a corrupt journal before recovery modifies any file.
     *
     * @param seen called with each command that {@link #run} would apply
     * @throws CorruptFileException if {@link #run} would throw it
     */
    public static void check(Disk disk, Path directory, long appliedIndex, Consumer<Command<?>> seen)
            throws IOException {
        run(disk, directory, appliedIndex, new DryRunStateMachine(seen));
    }

    /** A state machine for the dry run, which passes each command to a callback instead of applying it. */
    private record DryRunStateMachine(Consumer<Command<?>> seen) implements StateMachine {

        @Override
        public <R> R apply(long index, Command<R> command) {
            seen.accept(command);
            return null;
        }

        @Override
        public boolean reveal() {
            return true;
        }
    }

    /**
     * Applies all commands after {@code appliedIndex}.
     *
     * @throws CorruptFileException if an acknowledged command cannot be read; the journal files are left unchanged
     */
    public static Result run(Disk disk, Path directory, long appliedIndex, StateMachine stateMachine)
            throws IOException {
        return new JournalReplay(disk, directory, appliedIndex, stateMachine).run();
    }

    private Result run() throws IOException {
        long appliedIndex = expectedIndex - 1;
        List<Path> files = JournalDirectory.journalFiles(disk, directory);
        for (Path path : files) {
            try (DiskFile file = disk.open(path)) {
                replay(path, file);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        if (endMark != null) {
            throw new CorruptFileException(
                    endMark.file,
                    endMark.position,
                    "the journal continues after this end mark, but the next file is missing");
        }
        if (appliedIndex > 0 && reachedIndex <= appliedIndex) {
            Path last = files.isEmpty() ? directory : files.getLast();
            throw new CorruptFileException(
                    last,
                    0,
                    "the journal %s, but the checkpoint has applied index %d"
                            .formatted(
                                    reachedIndex == 0 ? "is missing or empty" : "ends before index " + reachedIndex,
                                    appliedIndex));
        }
        return new Result(expectedIndex, commands, bytes);
    }

    private void replay(Path path, DiskFile file) throws IOException {
        long salt = JournalFile.readSalt(file, path, NumberedFile.numberOf(path));
        long end = file.size();
        long at = JournalFile.HEADER_BYTES;
        endMark = null;
        while (at >= 0) {
            JournalBlock block = JournalBlock.read(file, at, end, salt);
            if (block == null) {
                gap = gap == null ? new Place(path, at) : gap;
                at = nextBlockCandidate(file, at + 8, end, salt);
                continue;
            }
            apply(path, at, block);
            if (block.kind() == JournalBlock.END) {
                endMark = new Place(path, at);
                return;
            }
            at += block.paddedSize();
        }
        if (JournalProgress.read(disk, directory, salt) > expectedIndex) {
            throw new CorruptFileException(
                    gap.file,
                    gap.position,
                    "the journal's end is truncated or overwritten: acknowledged commands from index %d on are missing"
                            .formatted(expectedIndex));
        }
    }

    private void apply(Path path, long at, JournalBlock block) throws IOException {
        if (block.firstIndex() > expectedIndex) {
            Place missing = gap == null ? new Place(path, at) : gap;
            throw new CorruptFileException(
                    missing.file,
                    missing.position,
                    "journal block: expected index %d, found no intact block before index %d (%s@%d)"
                            .formatted(expectedIndex, block.firstIndex(), path.getFileName(), at));
        }
        gap = null;
        reachedIndex = Math.max(reachedIndex, block.nextIndex());
        if (block.nextIndex() <= expectedIndex) {
            return;
        }
        block.forEachCommand(this::apply);
        expectedIndex = block.nextIndex();
        bytes += block.paddedSize();
        stateMachine.reveal();
    }

    private void apply(Command<?> command, long index) {
        if (index < expectedIndex) {
            return;
        }
        commands++;
        try {
            stateMachine.apply(index, command);
        } catch (BrokerException refused) {
            // Ignore the error. The command was also refused before the restart, and its client received the error
            // then.
        }
    }

    /** Returns the next file position that holds a block's magic number and the given salt, or -1 if there is none. */
    static long nextBlockCandidate(DiskFile file, long from, long end, long salt) throws IOException {
        byte[] bytes = new byte[SCAN_BYTES];
        ByteBuffer window = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        for (long at = from; at + JournalBlock.HEADER_BYTES <= end; ) {
            window.clear();
            int read = file.readFully(window, at);
            int last = read - JournalBlock.HEADER_BYTES;
            for (int i = 0; i <= last; i += 8) {
                // The unused part of a new file is zeros, and the magic number does not start with one.
                if (bytes[i] != 0 && JournalBlock.hasMagicAndSaltAt(window, i, salt)) {
                    return at + i;
                }
            }
            at += Math.max(8, (last & ~7) + 8);
        }
        return -1;
    }
}
