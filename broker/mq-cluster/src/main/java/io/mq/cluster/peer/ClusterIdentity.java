package io.mq.cluster.peer;

import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.Disk;
import io.mq.core.file.PropertiesFile;
import io.mq.core.storage.directory.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;

/**
 * A node's identity in its cluster. It is stored in the data directory, so a node that loses its data also loses its
 * identity.
 *
 * @param peerId the Raft peer id of the node's replicas, generated anew for each data directory and after a rollback
 * @param standing the node's membership state
 * @param shards the number of shards in the cluster
 * @param isRejoining whether the node is joining in place of its own rolled-back replicas
 */
public record ClusterIdentity(
        UUID cluster, String nodeId, String peerId, Standing standing, int shards, boolean isRejoining) {

    public ClusterIdentity(UUID cluster, String nodeId, String peerId, Standing standing, int shards) {
        this(cluster, nodeId, peerId, standing, shards, false);
    }

    /** A node's membership state. A peer id never returns to an earlier state. */
    public enum Standing {
        /** The node is creating the cluster, and may already have created some Raft groups. */
        FORMING,
        /** The node is waiting to be added to the shards. */
        JOINING,
        /**
         * The node has been added to all shards. If it then loses its Raft log, it must not vote again under the same
         * peer id.
         */
        MEMBER,
        /** The node was removed from the cluster. */
        REMOVED
    }

    private static final String FILE = "cluster.properties";

    /** @throws StartupException if the data directory belongs to a cluster node */
    public static void requireNone(Disk disk, Path directory) {
        load(disk, directory).ifPresent(found -> {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "the data directory %s belongs to node '%s' of a cluster, which would not receive what a standalone node writes; start it with --cluster-addr as before, or choose another --data-dir. If the cluster is gone for good, run 'mq recover'"
                            .formatted(directory, found.nodeId()));
        });
    }

    /**
     * Loads the identity from the data directory. Returns empty if the node has not joined a cluster yet.
     *
     * @param config the configured node id and shard count, which must match the stored values
     * @throws StartupException if the directory belongs to another node, or has a different shard count
     */
    public static Optional<ClusterIdentity> load(DataDirectory directory, ClusterConfig config) {
        Optional<ClusterIdentity> stored = load(directory.disk(), directory.root());
        String nodeId = config.nodeId();
        if (stored.isPresent() && stored.get().shards != config.shards().orElse(stored.get().shards)) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "mq.cluster.shards=%d, but the cluster of the data directory %s has %d, and the number of shards is fixed when a cluster is formed; start the node with mq.cluster.shards=%d"
                            .formatted(
                                    config.shards().getAsInt(),
                                    directory.root(),
                                    stored.get().shards,
                                    stored.get().shards));
        }
        if (stored.isPresent() && !nodeId.isEmpty() && !nodeId.equals(stored.get().nodeId)) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "the data directory %s belongs to node '%s' of its cluster, not to '%s'; start it with --node-id %s or choose another --data-dir"
                            .formatted(directory.root(), stored.get().nodeId, nodeId, stored.get().nodeId));
        }
        return stored;
    }

    private static Optional<ClusterIdentity> load(Disk disk, Path directory) {
        Path path = directory.resolve(FILE);
        try {
            if (!disk.exists(path)) {
                return Optional.empty();
            }
            Properties properties = PropertiesFile.read(disk, path);
            return Optional.of(new ClusterIdentity(
                    UUID.fromString(properties.getProperty("cluster", "")),
                    require(properties, "node-id"),
                    require(properties, "peer-id"),
                    Standing.valueOf(require(properties, "standing").toUpperCase(Locale.ROOT)),
                    Integer.parseInt(properties.getProperty("shards", "1")),
                    Boolean.parseBoolean(properties.getProperty("rejoining"))));
        } catch (IllegalArgumentException e) {
            throw new StartupException(
                    StartupFailure.CORRUPT_DATA,
                    "%s is damaged: expected the keys cluster, node-id, peer-id and standing; %s"
                            .formatted(path, CorruptFileException.ADVICE),
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String require(Properties properties, String key) {
        String value = properties.getProperty(key, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException(key + " is missing");
        }
        return value;
    }

    public ClusterIdentity with(Standing reached) {
        return new ClusterIdentity(cluster, nodeId, peerId, reached, shards);
    }

    public ClusterIdentity afterRollback() {
        return new ClusterIdentity(cluster, nodeId, newPeerId(nodeId), Standing.JOINING, shards, true);
    }

    public void save(DataDirectory directory) throws IOException {
        String content = "cluster=%s%nnode-id=%s%npeer-id=%s%nstanding=%s%nshards=%s%nrejoining=%s%n"
                .formatted(cluster, nodeId, peerId, standing.name().toLowerCase(Locale.ROOT), shards, isRejoining);
        directory.disk().replace(directory.root().resolve(FILE), content.getBytes(StandardCharsets.UTF_8));
    }

    /** Generates the Raft peer id for a new data directory: the node id plus a random suffix. */
    public static String newPeerId(String nodeId) {
        return nodeId + "." + UUID.randomUUID().toString().substring(0, 8);
    }

    /** Returns the node id contained in a Raft peer id. */
    public static String nodeOf(String peerId) {
        return peerId.substring(0, peerId.lastIndexOf('.'));
    }
}
