package io.mq.cluster.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Simulates a power failure. Copies the files of a running replica, and restores the copy after the replica stops. */
final class PowerCut {

    /** Ratis's lock file. It need not be copied, because Ratis creates it if it is missing. */
    private static final String LOCK = "in_use.lock";

    private final Path files;
    private final Path image;

    private PowerCut(Path files, Path image) {
        this.files = files;
        this.image = image;
    }

    /**
     * Copies the replica's current files. The caller must ensure that the log is not being fsynced. Ratis may write its
     * vote file during the copy.
     */
    static PowerCut of(Path files) throws IOException {
        PowerCut cut = new PowerCut(files, files.resolveSibling(files.getFileName() + ".image"));
        while (true) {
            try {
                copy(files, cut.image);
                return cut;
            } catch (NoSuchFileException e) {
                // Ratis was replacing a small file during the copy, so discard the copy.
                delete(cut.image);
            }
        }
    }

    /** Discards everything that was written after the copy. The replica must have stopped. */
    void restore() throws IOException {
        delete(files);
        Files.move(image, files);
    }

    /** Like {@link #restore()}, but appends a torn entry. Returns its length, or 0 if the log has no entries. */
    int restoreTorn(Random random) throws IOException {
        restore();
        for (Path file : filesIn(files)) {
            if (file.getFileName().toString().startsWith("log_inprogress_")) {
                return tear(file, random);
            }
        }
        return 0;
    }

    /**
     * Simulates a torn write by appending an incomplete copy of the last entry. Unlike random bytes, the copy starts
     * like a real entry.
     */
    private static int tear(Path file, Random random) throws IOException {
        byte[] content = Files.readAllBytes(file);
        SegmentFrames frames = new SegmentFrames(content);
        int last = -1;
        int end = frames.first();
        while (!frames.isEndAt(end)) {
            last = end;
            end = (int) frames.endOf(end);
        }
        if (last < 0) {
            return 0;
        }
        byte[] entry = Arrays.copyOfRange(content, last, end);
        int written = 1 + random.nextInt(entry.length - Integer.BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(entry, 0, written), end);
            // Follow the torn entry with zeros, as in a preallocated file. The file may have been copied before Ratis
            // preallocated this space.
            channel.write(ByteBuffer.wrap(new byte[entry.length]), end + written);
        }
        return written;
    }

    static void copy(Path from, Path to) throws IOException {
        for (Path file : filesIn(from)) {
            Path copied = to.resolve(from.relativize(file).toString());
            if (!file.getFileName().toString().equals(LOCK)) {
                Files.createDirectories(copied.getParent());
                Files.copy(file, copied, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }
}
