package io.mq.core.storage.directory;

import io.mq.core.command.FeatureLevels;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.DiskFullException;
import io.mq.core.file.PropertiesFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The directory in which a node stores all its data. It is locked by one process, and records the node id and the data
 * format version.
 *
 * <table>
 * <caption>Layout</caption>
 * <tr><td>{@code lock}</td><td>locked while a node runs</td></tr>
 * <tr><td>{@code node.properties}</td><td>format version, node id, creation time and first feature level</td></tr>
 * <tr><td>{@code journal/}</td><td>commands since the last checkpoint</td></tr>
 * <tr><td>{@code checkpoint/}</td><td>the checkpoint store's files</td></tr>
 * <tr><td>{@code shards/<shard>/topics/<name>-<id>/<partition>/}</td><td>segments</td></tr>
 * <tr><td>{@code shards/<shard>/<number>.last-*}</td><td>{@linkplain Watermark watermarks}</td></tr>
 * <tr><td>{@code raft/}</td><td>cluster only: the Raft logs, managed by Ratis</td></tr>
 * <tr><td>{@code incoming/}, {@code outgoing/}</td><td>cluster only: snapshots being received or sent</td></tr>
 * <tr><td>{@code shards/<shard>/checkpoint}, {@code incoming/}, {@code outgoing/}</td><td>as above, for shards other
 * than shard 0</td></tr>
 * <tr><td>{@code *.unfinished}</td><td>a {@link StartBlocker}</td></tr>
 * <tr><td>{@code tier-cache/}</td><td>segments downloaded from the object store; deleted at each start</td></tr>
 * <tr><td>{@code disk-probe}</td><td>rewritten to measure the latency of the disk</td></tr>
 * <tr><td>{@code set-aside/}</td><td>files that {@code mq recover} has replaced</td></tr>
 * <tr><td>{@code security/}</td><td>settings and certificates created by {@code mq secure}</td></tr>
 * <tr><td>{@code sign-in-used}</td><td>keeps the node from starting open by accident</td></tr>
 * <tr><td>{@code runtime/}</td><td>files unpacked by the application server; may be deleted while no node
 * runs</td></tr>
 * </table>
 */
public final class DataDirectory implements Closeable {

    /** The format version of the data directory. Increment it for any change that an older mq could not read. */
    static final int FORMAT = 1;

    private static final String NODE_PROPERTIES = "node.properties";
    private static final String LOCK = "lock";

    /**
     * The files and directories that may exist in a new data directory before {@code node.properties} is written. Any
     * other entry means that the directory does not belong to mq.
     */
    private static final Set<String> ALLOWED_IN_NEW_DIRECTORY =
            Set.of(LOCK, NODE_PROPERTIES + ".tmp", "runtime", "security", "lost+found");

    private final Disk disk;
    private final Path root;
    private final Closeable lock;
    private final String nodeId;

    private DataDirectory(Disk disk, Path root, Closeable lock, String nodeId) {
        this.disk = disk;
        this.root = root;
        this.lock = lock;
        this.nodeId = nodeId;
    }

    /**
     * Locks a data directory, creating and initializing it if it is new.
     *
     * @param newNodeId supplies the node id at the first start
     * @throws StartupException if the directory cannot be used; no stored data has changed in that case
     */
    public static DataDirectory open(Disk disk, Path root, Supplier<String> newNodeId, Instant now) {
        Closeable lock = null;
        try {
            // Check before locking, so that no lock file is created in a directory that does not belong to mq.
            requireMqDirectory(disk, root);
            createPrivately(disk, root);
            lock = lock(disk, root);
            return new DataDirectory(disk, root, lock, readOrCreateNodeId(disk, root, newNodeId, now));
        } catch (DiskFullException e) {
            throw closing(lock, new StartupException(StartupFailure.DISK_FULL, e.getMessage(), e));
        } catch (IOException e) {
            throw closing(
                    lock,
                    new StartupException(
                            StartupFailure.DATA_DIRECTORY_UNUSABLE,
                            "cannot use the data directory %s: %s; make it writable for this user or choose another --data-dir"
                                    .formatted(root, e),
                            e));
        } catch (StartupException e) {
            throw closing(lock, e);
        }
    }

    /** Creates a data directory if it is missing, and closes it to other users of the machine as far as possible. */
    public static void createPrivately(Disk disk, Path root) throws IOException {
        disk.createPrivateDirectory(root);
        disk.closeToOthers(root, name -> true);
    }

    private static Closeable lock(Disk disk, Path root) throws IOException {
        return disk.tryLock(root.resolve(LOCK))
                .orElseThrow(() -> new StartupException(
                        StartupFailure.DATA_DIRECTORY_IN_USE,
                        "the data directory %s is in use by another mq process; stop it or choose another --data-dir"
                                .formatted(root)));
    }

    /**
     * Locks an existing directory for an offline command, which may have been interrupted there before.
     *
     * @throws StartupException if the directory is in use, or another kind of command has not finished there
     */
    public static Closeable lockFor(StartBlocker command, Disk disk, Path root) throws IOException {
        for (StartBlocker other : EnumSet.complementOf(EnumSet.of(command))) {
            other.requireAbsent(disk, root);
        }
        return lock(disk, root);
    }

    /** Lists the entries of a directory, except those that it can have before a node has stored anything there. */
    public static List<Path> contents(Disk disk, Path root) throws IOException {
        return disk.list(root).stream()
                .filter(entry ->
                        !ALLOWED_IN_NEW_DIRECTORY.contains(entry.getFileName().toString()))
                .filter(entry -> !entry.endsWith(NODE_PROPERTIES))
                .toList();
    }

    private static StartupException closing(Closeable lock, StartupException failure) {
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    /**
     * Reads the node id from a data directory without locking the directory.
     *
     * @throws StartupException if the path is not a data directory, or was written by a newer version of mq
     */
    public static String nodeId(Disk disk, Path root) throws IOException {
        Path propertiesFile = root.resolve(NODE_PROPERTIES);
        if (!disk.exists(propertiesFile)) {
            throw new StartupException(
                    StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    "%s has no %s, so it is not an mq data directory; specify the directory that a node was started with"
                            .formatted(root, NODE_PROPERTIES));
        }
        return readNodeId(disk, propertiesFile);
    }

    private static void requireMqDirectory(Disk disk, Path root) throws IOException {
        for (StartBlocker blocker : StartBlocker.values()) {
            blocker.requireAbsent(disk, root);
        }
        Path propertiesFile = root.resolve(NODE_PROPERTIES);
        if (disk.exists(propertiesFile)) {
            readNodeId(disk, propertiesFile);
        } else {
            requireNoUnrelatedFiles(disk, root);
        }
    }

    private static String readOrCreateNodeId(Disk disk, Path root, Supplier<String> newNodeId, Instant now)
            throws IOException {
        Path propertiesFile = root.resolve(NODE_PROPERTIES);
        if (disk.exists(propertiesFile)) {
            return readNodeId(disk, propertiesFile);
        }
        String nodeId = newNodeId.get();
        writeNodeId(disk, root, nodeId, now);
        return nodeId;
    }

    /** Durably sets the node id of a directory that the caller has locked. */
    public static void writeNodeId(Disk disk, Path root, String nodeId, Instant now) throws IOException {
        String content = String.format(
                Locale.ROOT,
                "format=%d%nnode-id=%s%ncreated=%s%nfirst-level=%d%n",
                FORMAT,
                nodeId,
                now,
                FeatureLevels.NEWEST);
        disk.replace(root.resolve(NODE_PROPERTIES), content.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the feature level with which a single node began in this directory. Releases up to 0.6.0 did not record it.
     * If the file is lost or damaged, returns the newest level.
     */
    public static int firstLevel(Disk disk, Path root) throws IOException {
        Path file = root.resolve(NODE_PROPERTIES);
        try {
            Properties properties = disk.exists(file) ? PropertiesFile.read(disk, file) : new Properties();
            int unrecorded = properties.containsKey("created") ? FeatureLevels.RELEASE_0_6 : FeatureLevels.NEWEST;
            return Integer.parseInt(properties.getProperty("first-level", Integer.toString(unrecorded)));
        } catch (IllegalArgumentException e) {
            return FeatureLevels.NEWEST;
        }
    }

    private static String readNodeId(Disk disk, Path propertiesFile) throws IOException {
        Properties properties;
        try {
            properties = PropertiesFile.read(disk, propertiesFile);
        } catch (IllegalArgumentException e) {
            throw damaged(propertiesFile);
        }
        String format = properties.getProperty("format", "");
        String nodeId = properties.getProperty("node-id", "");
        if (!format.matches("\\d{1,9}") || nodeId.isEmpty()) {
            throw damaged(propertiesFile);
        }
        if (Integer.parseInt(format) > FORMAT) {
            throw new StartupException(
                    StartupFailure.NEWER_DATA_FORMAT,
                    "%s has data format %s, but this mq reads up to %d; start the newer mq that wrote it"
                            .formatted(propertiesFile, format, FORMAT));
        }
        return nodeId;
    }

    private static StartupException damaged(Path propertiesFile) {
        return new StartupException(
                StartupFailure.CORRUPT_DATA,
                "%s is damaged: expected the keys format and node-id; %s"
                        .formatted(propertiesFile, CorruptFileException.ADVICE));
    }

    private static void requireNoUnrelatedFiles(Disk disk, Path root) throws IOException {
        Optional<Path> foreign = contents(disk, root).stream().findFirst();
        if (foreign.isPresent()) {
            throw new StartupException(
                    StartupFailure.DATA_DIRECTORY_UNUSABLE,
                    "%s is not empty (%s) and has no %s, so it is not an mq data directory; choose another --data-dir, or restore that file or run 'mq recover' if a node has stored its data here"
                            .formatted(root, foreign.get().getFileName(), NODE_PROPERTIES));
        }
    }

    public String nodeId() {
        return nodeId;
    }

    public Path root() {
        return root;
    }

    public Path reserve() {
        return root.resolve("reserve");
    }

    public Path diskProbe() {
        return root.resolve("disk-probe");
    }

    public Path tierCache() {
        return root.resolve("tier-cache");
    }

    /** Returns the directory that holds a cluster node's Raft logs. */
    public Path raft() {
        return raft(root);
    }

    /** Returns the Raft log directory under a data directory, which need not be open. */
    public static Path raft(Path root) {
        return root.resolve("raft");
    }

    /** Returns the paths of a shard's files. A single node has only shard 0. */
    public ShardDirectory shard(int shard) {
        return new ShardDirectory(disk, root, shard);
    }

    /**
     * Lists the shards found in a data directory, in ascending order. Always includes shard 0. The data directory need
     * not be open.
     */
    public static List<ShardDirectory> shards(Disk disk, Path root) throws IOException {
        return Stream.concat(
                        Stream.of("0"),
                        disk.list(root.resolve("shards")).stream()
                                .map(path -> path.getFileName().toString()))
                .filter(name -> name.matches("\\d{1,4}"))
                .map(Integer::valueOf)
                .distinct()
                .sorted()
                .map(shard -> new ShardDirectory(disk, root, shard))
                .toList();
    }

    public Disk disk() {
        return disk;
    }

    /** Returns the usable free space in bytes. */
    public long usableBytes() throws IOException {
        return disk.usableBytes(root);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
