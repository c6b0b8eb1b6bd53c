package io.mq.ejb.derby;

import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.checkpoint.Deltas;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.state.group.GroupOffset;
import io.mq.core.state.group.GroupOffsets;
import io.mq.core.state.table.StateDelta;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.TableDelta;
import io.mq.core.storage.LogState;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process that uses a store and then halts abruptly, as with kill -9. */
final class ChildProcess {

    private static final int TIMEOUT_SECONDS = 60;

    private ChildProcess() {}

    /** The action that the process performs before it halts. */
    enum Act {
        /** Starts to create the store, and halts after the given number of milliseconds. */
        OPEN,
        /** Halts after a save has returned. */
        SAVE,
        /** Halts during a save, after everything except the offsets has been sent to Derby. */
        SAVE_HALF,
        /** Keeps rebuilding the table of offsets, and halts the given number of milliseconds after the first rebuild. */
        REBUILD
    }

    /** Runs a process in its own working directory, and waits for it to exit. */
    static void run(Act act, Path store, Path workingDirectory, int millis) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xshare:auto",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ChildProcess.class.getName(),
                        act.name(),
                        store.toString(),
                        Integer.toString(millis))
                .directory(workingDirectory.toFile())
                .inheritIO()
                .start();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("the process has not ended after %d s".formatted(TIMEOUT_SECONDS));
            }
            if (process.exitValue() != 0) {
                throw new AssertionError("the process has failed: exit status " + process.exitValue());
            }
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] args) throws IOException, SQLException {
        Path directory = Path.of(args[1]);
        switch (Act.valueOf(args[0])) {
            case OPEN -> {
                haltAfter(Integer.parseInt(args[2]));
                DerbyCheckpointStore.open(directory).replace(StateImage.EMPTY);
            }
            case SAVE -> save(directory, everything(1));
            case SAVE_HALF -> save(directory, endingTheProcess(everything(2)));
            case REBUILD -> rebuild(directory, Integer.parseInt(args[2]));
        }
        Runtime.getRuntime().halt(0);
    }

    private static void rebuild(Path directory, int millis) throws IOException, SQLException {
        DerbyDatabase database = DerbyDatabase.open(directory.resolve(DerbyCheckpointStore.DATABASE));
        StateDelta delta = TableRebuilderTest.causingRebuild(1);
        TableRebuilder rebuilder = new TableRebuilder();
        rebuilder.afterSave(database, delta);
        haltAfter(millis);
        while (true) {
            rebuilder.afterSave(database, delta);
        }
    }

    private static void save(Path directory, StateDelta delta) throws IOException {
        CheckpointStore store = DerbyCheckpointStore.open(directory);
        store.save(delta);
    }

    /** Returns a delta with every kind of change. */
    static StateDelta everything(int id) {
        Topic topic = new Topic(id, "t" + id, 4, TopicConfig.DEFAULTS, 4096, Instant.EPOCH);
        return Deltas.at(id, id + 1)
                .with(topic)
                .with(topic.partition(0), LogState.NEW)
                .with(new GroupOffset("g" + id, topic.partition(0), id, "saved", Instant.EPOCH))
                .delta();
    }

    private static StateDelta endingTheProcess(StateDelta delta) {
        TableDelta<GroupOffset.Key, GroupOffset> offsets = delta.of(GroupOffsets.OFFSETS);
        Map<GroupOffset.Key, GroupOffset> deadly = new HashMap<>(offsets.put()) {
            @Override
            public Set<Map.Entry<GroupOffset.Key, GroupOffset>> entrySet() {
                Runtime.getRuntime().halt(0);
                throw new AssertionError("not reached");
            }
        };
        Map<StateTable<?, ?>, TableDelta<?, ?>> tables = new HashMap<>(delta.tables());
        tables.put(GroupOffsets.OFFSETS, new TableDelta<>(offsets.removed(), deadly));
        return new StateDelta(delta.applied(), delta.nextTopicId(), tables, delta.files());
    }

    private static void haltAfter(int millis) {
        CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> Runtime.getRuntime().halt(0));
    }
}
