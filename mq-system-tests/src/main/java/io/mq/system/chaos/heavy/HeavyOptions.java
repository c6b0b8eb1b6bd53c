package io.mq.system.chaos.heavy;

import io.mq.system.cluster.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code mq chaos} that belong to {@code --heavy}. */
public final class HeavyOptions {

    /** Below the deadline of a call, so that only the kill ends the calls of a round. */
    private static final int LOAD_SECONDS_MAX = 100;

    @Option(
            names = "--heavy",
            required = true,
            description =
                    "Run legal operations with sizes and counts up to the limits on a heap of 256 MiB, and kill a node in each round. Fails if a node dies, does not restart, exceeds its memory budget, stalls a bystander, answers with an internal error or loses work.")
    boolean isWanted;

    @Option(
            names = "--operations",
            paramLabel = "NAME",
            split = ",",
            description =
                    "What a round draws from, with commas between: ${COMPLETION-CANDIDATES}. Default: all that this machine allows.")
    List<Operation> operations = new ArrayList<>();

    @Option(
            names = "--load-seconds",
            paramLabel = "N",
            description = "The longest load of a round; the kill comes in its second half. Default: 10.")
    int loadSeconds = 10;

    @Option(
            names = "--stall-seconds",
            paramLabel = "N",
            description = "The longest publish-to-delivery time that a bystander may see. Default: 2.")
    int stallSeconds = 2;

    @Option(
            names = "--server-jar",
            paramLabel = "JAR",
            description = "The built server of another version, to test it instead of this one.")
    Path serverJar;

    /** What is wrong with these options, and what to give instead. */
    public Optional<String> findProblem() {
        if (loadSeconds < 1 || loadSeconds > LOAD_SECONDS_MAX || stallSeconds < 1) {
            return Optional.of(
                    "give --load-seconds from 1 to %d, and --stall-seconds from 1 on".formatted(LOAD_SECONDS_MAX));
        }
        if (serverJar != null && !Files.isRegularFile(serverJar)) {
            return Optional.of("--server-jar=%s: give the file mq-server.jar of a built version".formatted(serverJar));
        }
        if (operations.contains(Operation.FULL_DISK) && !SmallDisk.isPossible()) {
            return Optional.of("--operations: full-disk needs root, mkfs.ext4 and loop devices; leave it out");
        }
        return Optional.empty();
    }
}
