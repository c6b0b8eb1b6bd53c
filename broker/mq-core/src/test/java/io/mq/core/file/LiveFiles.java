package io.mq.core.file;

import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Lists the files of a running broker. {@code Files.walk} would throw if the broker deleted one meanwhile. */
public final class LiveFiles {

    private LiveFiles() {}

    public static Stream<File> under(Path directory) {
        return Stream.ofNullable(directory.toFile().listFiles())
                .flatMap(Stream::of)
                .flatMap(entry -> entry.isDirectory() ? under(entry.toPath()) : Stream.of(entry));
    }
}
