package io.mq.testkit.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Copies and empties the data directory of a node that is not running. */
final class DataFiles {

    private DataFiles() {}

    static void copyContents(Path from, Path to, Set<String> skipped) throws IOException {
        Files.createDirectories(to);
        for (Path path : contents(from, skipped)) {
            Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    /** Keeps the directory itself, which may be a mount point. */
    static void deleteContents(Path directory, Set<String> skipped) throws IOException {
        for (Path path : contents(directory, skipped).reversed()) {
            Files.delete(path);
        }
    }

    /** Lists parents before their children, without the skipped top-level entries. */
    private static List<Path> contents(Path directory, Set<String> skipped) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.skip(1)
                    .filter(path -> !skipped.contains(
                            directory.relativize(path).getName(0).toString()))
                    .toList();
        }
    }
}
