package io.mq.core.offline;

import io.mq.core.broker.metrics.BrokerListener;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.checkpoint.CheckpointStore;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.ProcessSource;
import io.mq.core.encryption.Keyring;
import io.mq.core.encryption.MasterSecrets;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.NioDisk;
import io.mq.core.objectstore.CorruptObjectException;
import io.mq.core.objectstore.NoSuchObjectException;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The environment of an offline command.
 *
 * @param out receives the result
 * @param progress receives progress reports and warnings
 * @param chown makes the node's OS user the owner of a directory tree, if this process runs as root
 */
public record OfflineContext(
        Configuration configuration,
        BrokerPlatform platform,
        CheckpointStore.Opener checkpoints,
        PrintStream out,
        PrintStream progress,
        Consumer<Path> chown) {

    /** An offline command. It reports an expected failure as a {@link StartupException}. */
    @FunctionalInterface
    public interface Task {
        /** Returns the exit status. */
        int run(OfflineContext context) throws IOException;
    }

    /**
     * Runs a command with the settings and standard streams of this process, and prints any failure on one line.
     *
     * @param chownFor returns {@link #chown} for a data directory
     * @return the exit status
     */
    public static int run(CheckpointStore.Opener checkpoints, Function<Path, Consumer<Path>> chownFor, Task task) {
        try {
            Configuration configuration = ProcessSource.read();
            return task.run(new OfflineContext(
                    configuration,
                    BrokerPlatform.real(BrokerListener.NONE),
                    checkpoints,
                    System.out,
                    System.err,
                    chownFor.apply(root(configuration))));
        } catch (StartupException e) {
            return fail(e.failure(), e.getMessage());
        } catch (UncheckedIOException e) {
            return fail(e.getCause());
        } catch (IOException e) {
            return fail(e);
        }
    }

    private static int fail(IOException e) {
        if (e instanceof DiskFullException) {
            return fail(StartupFailure.DISK_FULL, e.getMessage());
        }
        if (e instanceof CorruptFileException
                || e instanceof CorruptObjectException
                || e instanceof NoSuchObjectException) {
            return fail(StartupFailure.CORRUPT_DATA, e.getMessage());
        }
        if (e instanceof FileSystemException) {
            return fail(
                    StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    e + "; check --data-dir, and run this command as the user who runs the node");
        }
        return fail(StartupFailure.INTERNAL, e.getMessage());
    }

    private static int fail(StartupFailure failure, String message) {
        System.err.println("mq: " + message);
        return failure.exitStatus();
    }

    private static Path root(Configuration configuration) {
        return configuration.get(NodeSettings.DATA_DIR).toAbsolutePath().normalize();
    }

    /** Returns the data directory. */
    public Path root() {
        return root(configuration);
    }

    public Disk disk() {
        return platform.disk();
    }

    /** Reads the configured master keys. */
    public Keyring keyring() {
        return Keyring.of(MasterSecrets.from(configuration, NioDisk.readOnly()), platform.random());
    }
}
