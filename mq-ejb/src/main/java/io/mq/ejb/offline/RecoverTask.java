package io.mq.ejb.offline;

import io.mq.cluster.ratis.RaftLogSalvage;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.StoreConfig;
import io.mq.core.offline.OfflineContext;
import io.mq.core.recover.Readers;
import io.mq.core.recover.Recovery;
import io.mq.ejb.derby.DerbyCheckpointStore;
import java.io.Console;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Connects {@code mq recover} to Derby, the Raft log, the object store and the terminal. */
public record RecoverTask(Map<String, String> options) implements OfflineContext.Task {

    @Override
    public int run(OfflineContext context) throws IOException {
        Recovery.Options parsed = new Recovery.Options(
                Boolean.parseBoolean(options.get("dry-run")),
                this::confirm,
                options.getOrDefault("history", ""),
                options.getOrDefault("settings", ""));
        try (ObjectStore store =
                StoreConfig.from(context.configuration()).open(context.disk()).orElse(null)) {
            Recovery.run(
                    context,
                    new Readers(DerbyCheckpointStore::salvage, RaftLogSalvage::read),
                    Optional.ofNullable(store),
                    parsed);
        }
        return 0;
    }

    @SuppressWarnings(
            "SystemConsoleNull") // Where a JDK has a console without a terminal, the input must still be 'yes'.
    private boolean confirm() {
        if (Boolean.parseBoolean(options.get("yes"))) {
            return true;
        }
        Console console = System.console();
        return console != null && "yes".equalsIgnoreCase(console.readLine("Type 'yes' to recover: "));
    }
}
