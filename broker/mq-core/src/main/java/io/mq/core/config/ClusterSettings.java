package io.mq.core.config;

import io.mq.core.config.SocketAddresses.HostAndPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Settings for cluster discovery, replication and TLS between nodes ({@code mq.cluster.*}). */
public final class ClusterSettings {

    static final SettingGroup GROUP = new SettingGroup("Cluster");

    public static final Setting<Optional<HostAndPort>> ADDR = GROUP.add(
            "mq.cluster.addr",
            "host:port",
            "",
            "port 1 to 65534, and the next port is also used; empty for a standalone node",
            "The address at which the other nodes of the cluster reach this node.",
            ClusterSettings::address);

    public static final Setting<ClusterSeeds> SEEDS = GROUP.add(
            "mq.cluster.seeds",
            "host:port, … or dns:name:port",
            "",
            "addresses as in mq.cluster.addr, or one DNS name that resolves to all nodes, with their common port; empty for only this node's address",
            "The nodes through which this node discovers its cluster. Use the same list on all nodes, and list enough nodes that one is always running.",
            ClusterSeeds::parse);

    public static final Setting<Optional<Integer>> SIZE = GROUP.add(
            "mq.cluster.size",
            "number",
            "",
            "1 to 15",
            "The number of empty nodes that form a new cluster. Defaults to the number of mq.cluster.seeds, and is required if that is a dns:name. Ignored once the cluster exists.",
            text -> text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Parsers.integer(1, 15).apply(text)));

    public static final Setting<Integer> SHARDS = GROUP.add(
            "mq.cluster.shards",
            "number",
            "1",
            "1 to 64",
            "The number of shards (Raft groups, each with its own leader) over which partitions are spread. It cannot change once the cluster is formed. If it is not set, a node takes it from its data directory or from the other nodes. Topics that existed before then stay in the first shard.",
            Parsers.integer(1, 64));

    public static final Setting<Integer> REPLICATION_FACTOR = GROUP.add(
            "mq.cluster.replication-factor",
            "number",
            "3",
            "1, 3 or 5",
            "The number of voting replicas per shard. A write is acknowledged once a majority of them has stored it. Additional nodes keep non-voting replicas, and replace a voter that has been down for 30 s. Must be the same on all nodes.",
            Parsers.oneOf(1, 3, 5));

    public static final Setting<String> ZONE = GROUP.add(
            "mq.cluster.zone",
            "name",
            "",
            "1 to 63 letters, digits, '-', '_' and '.', starting with a letter or digit; empty for none",
            "The failure domain of this node, such as an availability zone or a rack. Each shard's voters are spread over the zones. A node without a zone counts as a zone of its own.",
            NodeSettings::nameOrEmpty);

    public static final Setting<Optional<Path>> STACK = GROUP.file(
            "mq.cluster.stack",
            "readable JGroups 5 XML file; empty for the bundled file",
            "The JGroups protocol stack for node discovery and failure detection. Replaces server-config/jgroups/mq-tcp.xml.");

    public static final Setting<Optional<Path>> TLS_KEYSTORE = GROUP.file(
            "mq.cluster.tls.keystore",
            "readable PEM or PKCS12 file; empty for no TLS between nodes",
            "The private key and certificate with which this node authenticates to other nodes. The certificate must name the host of mq.cluster.addr.");

    public static final Setting<Optional<Path>> TLS_KEYSTORE_PASSWORD_FILE = GROUP.file(
            "mq.cluster.tls.keystore-password-file",
            "readable file containing only the password; empty for an unencrypted PEM file",
            "The file with the password of the keystore or of its encrypted key.");

    public static final Setting<Optional<Path>> TLS_TRUSTSTORE = GROUP.file(
            "mq.cluster.tls.truststore",
            "readable PEM or PKCS12 file; required with mq.cluster.tls.keystore",
            "The certificate of the CA that signs node certificates. Any peer with a certificate from this CA is trusted as a node.");

    public static final Setting<Optional<Path>> TLS_TRUSTSTORE_PASSWORD_FILE = GROUP.file(
            "mq.cluster.tls.truststore-password-file",
            "readable file containing only the password; empty to use the keystore password",
            "The file with the password of the truststore.");

    public static final Setting<TlsStage> TLS_STAGE = GROUP.add(
            "mq.cluster.tls.stage",
            "name",
            "require",
            "accept, dial, require",
            "The stage in enabling TLS between the nodes of a running cluster: accept allows incoming TLS and plaintext, dial also uses TLS for outgoing connections, and require rejects plaintext. Only require keeps unauthenticated peers out.",
            TlsStage::parse);

    public static final Setting<Duration> ELECTION_TIMEOUT = GROUP.duration(
            "mq.cluster.election-timeout",
            "500ms",
            Duration.ofMillis(100),
            Duration.ofSeconds(30),
            "The minimum time that a node waits to hear from its leader before it starts an election. The maximum is twice as long.");

    public static final Setting<Long> SNAPSHOT_BYTES_PER_SECOND = GROUP.bytes(
            "mq.cluster.snapshot-bytes-per-second",
            "100MiB",
            SettingGroup.MIB,
            10 * SettingGroup.GIB,
            "The rate at which a node fetches a snapshot after a long outage or when it starts with an empty directory. A lower rate has less impact on producers and consumers.");

    public static final Setting<Long> CATCH_UP_BYTES_MAX = GROUP.bytes(
            "mq.cluster.catch-up-bytes-max",
            "1GiB",
            0,
            4 * SettingGroup.GIB,
            "The size up to which a node's Raft logs, taken together, keep entries for absent nodes. A node that has missed more fetches a Raft snapshot. Little free disk space or a small heap lowers the limit.");

    private ClusterSettings() {}

    private static Optional<HostAndPort> address(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(ClusterSeeds.node(text));
    }
}
