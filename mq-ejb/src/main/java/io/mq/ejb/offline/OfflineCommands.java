package io.mq.ejb.offline;

import io.mq.core.error.StartupReport;
import io.mq.core.offline.OfflineContext;
import io.mq.core.offline.SnapshotRestore;
import io.mq.core.offline.StoredSnapshots;
import io.mq.ejb.derby.DerbyCheckpointStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Connects the offline commands to Derby. The launcher loads this class through a separate class loader, so its public
 * method uses only JDK types.
 */
public final class OfflineCommands {

    private OfflineCommands() {}

    /**
     * Runs a command, and returns its exit status.
     *
     * @param options the command's options, other than settings
     * @see OfflineContext#run
     */
    public static int run(String command, Map<String, String> options, Function<Path, Consumer<Path>> chownFor) {
        StartupReport.calledByLauncher();
        return OfflineContext.run(DerbyCheckpointStore.withoutLog(), chownFor, task(command, options));
    }

    private static OfflineContext.Task task(String command, Map<String, String> options) {
        String id = options.get("snapshot");
        boolean isDeep = Boolean.parseBoolean(options.get("deep"));
        return switch (command) {
            case "list" -> StoredSnapshots.task(StoredSnapshots::list);
            case "verify" -> StoredSnapshots.task(snapshots -> snapshots.printVerification(id, isDeep));
            case "restore" ->
                StoredSnapshots.task(snapshots -> SnapshotRestore.run(
                        snapshots, id, SnapshotRestore.Mode.valueOf(options.get("mode")), options.get("settings")));
            case "recover" -> new RecoverTask(options);
            default -> throw new IllegalArgumentException("unknown command " + command);
        };
    }
}
