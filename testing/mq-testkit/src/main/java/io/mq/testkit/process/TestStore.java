package io.mq.testkit.process;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * An object store on this machine.
 *
 * @param settings the settings that make a node use the store
 */
public record TestStore(Map<String, String> settings, Optional<SeaweedFs> server) implements Closeable {

    public enum Kind {
        FILE,
        S3;

        /** Returns the name that the command line uses. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Opens a store that keeps its objects in the given directory. */
    public static TestStore open(Kind kind, Path directory) throws IOException, InterruptedException {
        if (kind == Kind.FILE) {
            return new TestStore(
                    Map.of(
                            "mq.store.url",
                            Files.createDirectories(directory).toUri().toString()),
                    Optional.empty());
        }
        SeaweedFs server = SeaweedFs.start(directory);
        return new TestStore(server.settings("mq"), Optional.of(server));
    }

    @Override
    public void close() {
        server.ifPresent(SeaweedFs::close);
    }
}
