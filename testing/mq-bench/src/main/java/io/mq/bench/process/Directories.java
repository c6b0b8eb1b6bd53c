package io.mq.bench.process;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates the working directories of a benchmark. */
public final class Directories {

    private Directories() {}

    /**
     * Creates a directory and its parents if necessary, and checks that it is writable.
     *
     * @return the absolute path, because child processes have different working directories
     * @throws IOException if the directory cannot be created or is not writable
     */
    public static Path create(Path directory) throws IOException {
        try {
            Files.createDirectories(directory);
        } catch (FileAlreadyExistsException e) {
            throw new IOException("%s is a file".formatted(e.getFile()), e);
        } catch (AccessDeniedException e) {
            throw new IOException("no permission to create %s".formatted(e.getFile()), e);
        }
        if (!Files.isWritable(directory)) {
            throw new IOException("no permission to write to %s".formatted(directory));
        }
        return directory.toAbsolutePath();
    }
}
