package io.mq.server;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code inspect} command, which checks the data directory of a stopped node for corruption. */
@Command(
        name = "inspect",
        description = "Reads everything in a data directory, changes nothing, and says what is damaged.",
        optionListHeading = "%nOptions:%n",
        footer = {"", "Exit status: 0 all is sound, 6 something is damaged, 4 no data directory, 2 bad option."},
        sortOptions = false)
final class InspectCommand implements Callable<Integer> {

    private static final String INSPECTION = "io.mq.ejb.derby.DerbyCheckpointStore";

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            defaultValue = "",
            description = "The directory. Default: the one that a node would start in.")
    private String dataDir;

    @Option(names = "--help", usageHelp = true, description = "Show this and exit.")
    private boolean isHelpWanted;

    @Override
    public Integer call() throws Exception {
        try (CoreClasses core = CoreClasses.openWithStore()) {
            return (Integer) core.call(INSPECTION, "inspect", dataDir, System.out, System.err);
        } catch (StartupFailedException e) {
            System.err.println("mq: " + e.getMessage());
            return e.exitStatus();
        }
    }
}
