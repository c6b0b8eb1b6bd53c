package io.mq.bench.option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that names the server of another build. Each command describes what it does with that server. */
public final class OtherBuildMixin {

    // The longer names have been released, so they stay as aliases.
    @Option(
            names = {"--jar", "--beside", "--baseline-jar"},
            paramLabel = "JAR",
            description = "The mq-server.jar of another build.")
    private Path jar;

    /**
     * Returns the jar, or empty without the option.
     *
     * @throws IOException if the jar is not a file
     */
    public Optional<Path> jar() throws IOException {
        return jar == null ? Optional.empty() : Optional.of(requireFile(jar));
    }

    /** Checks the path, so that a mistake shows before any server starts. */
    public static Path requireFile(Path jar) throws IOException {
        if (!Files.isRegularFile(jar)) {
            throw new IOException("%s is not a file; specify the mq-server.jar of another build".formatted(jar));
        }
        return jar;
    }
}
