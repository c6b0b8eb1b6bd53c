package io.mq.system.containers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds an installed JDK for a server that cannot run on the JDK of the tests. */
final class Jdks {

    static final Path CURRENT = Path.of(System.getProperty("java.home"));

    private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d+)");

    private Jdks() {}

    /** Searches the current JDK, environment variables such as {@code JAVA_HOME_21}, and the JDKs beside the current one. */
    static Optional<Path> find(int versionMin, int versionMax) {
        List<Path> homes = new ArrayList<>(List.of(CURRENT));
        System.getenv().forEach((name, value) -> {
            if (name.startsWith("JAVA_HOME")) {
                homes.add(Path.of(value));
            }
        });
        try (Stream<Path> siblings = Files.list(CURRENT.getParent())) {
            siblings.sorted().forEach(homes::add);
            for (Path home : homes) {
                int version = versionOf(home);
                if (version >= versionMin && version <= versionMax) {
                    return Optional.of(home);
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns 0 if the directory is not a JDK. */
    private static int versionOf(Path home) throws IOException {
        Path release = home.resolve("release");
        return Files.isRegularFile(release)
                ? VERSION.matcher(Files.readString(release))
                        .results()
                        .mapToInt(found -> Integer.parseInt(found.group(1)))
                        .findFirst()
                        .orElse(0)
                : 0;
    }
}
