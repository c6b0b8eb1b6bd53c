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
            "port 1 to 65534, and the one after it is used too; empty for a node without a cluster",
            "Where the other nodes of the cluster reach this one.",
            ClusterSettings::address);

    public static final Setting<ClusterSeeds> SEEDS = GROUP.add(
            "mq.cluster.seeds",
            "host:port, … or dns:name:port",
            "",
            "addresses as in mq.cluster.addr, or one name that the DNS has all nodes' addresses for, and the port of"
                    + " all; empty for this node's alone",
            "Nodes by which this one finds its cluster; the same for all, and enough that one of them is always there.",
            ClusterSeeds::parse);

    public static final Setting<Optional<Integer>> SIZE = GROUP.add(
            "mq.cluster.size",
            "number",
            "",
            "1 to 15",
            "How many nodes without data form a new cluster: by default as many as mq.cluster.seeds lists, to be given"
                    + " where that is a dns:name. Of no matter once there is one.",
            text -> text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Parsers.integer(1, 15).apply(text)));

    public static final Setting<Integer> SHARDS = GROUP.add(
            "mq.cluster.shards",
            "number",
            "1",
            "1 to 64",
            "Over how many logs the cluster spreads its topics' partitions, each led by a node; the same for all"
                    + " nodes, and for good once the cluster is formed. Topics that are there before stay in the first.",
            Parsers.integer(1, 64));

    public static final Setting<Integer> REPLICATION_FACTOR = GROUP.add(
            "mq.cluster.replication-factor",
            "number",
            "3",
            "1, 3 or 5",
            "How many nodes' replicas of a shard vote: a majority of them has what is acknowledged. Further nodes keep"
                    + " replicas that nobody waits for, and take the place of a voter that is gone for 30 s. The same for"
                    + " all nodes.",
            Parsers.oneOf(1, 3, 5));

    public static final Setting<Optional<Path>> STACK = GROUP.file(
            "mq.cluster.stack",
            "readable XML file of JGroups 5; empty for the one that comes with mq",
            "The protocols by which nodes find and watch each other, in place of server-config/jgroups/mq-tcp.xml.");

    public static final Setting<Optional<Path>> TLS_KEYSTORE = GROUP.file(
            "mq.cluster.tls.keystore",
            "readable PEM or PKCS12 file; empty for no TLS between nodes",
            "The node's private key and certificate, by which the other nodes know it. The certificate names the host"
                    + " of mq.cluster.addr.");

    public static final Setting<Optional<Path>> TLS_KEYSTORE_PASSWORD_FILE = GROUP.file(
            "mq.cluster.tls.keystore-password-file",
            "readable file with the password and nothing else; empty for a plain PEM file",
            "Where the password of the keystore, or of the encrypted key in it, is read.");

    public static final Setting<Optional<Path>> TLS_TRUSTSTORE = GROUP.file(
            "mq.cluster.tls.truststore",
            "readable PEM or PKCS12 file; goes with mq.cluster.tls.keystore",
            "The certificate of the authority that signs the nodes' certificates: whoever has one of those is a node.");

    public static final Setting<Optional<Path>> TLS_TRUSTSTORE_PASSWORD_FILE = GROUP.file(
            "mq.cluster.tls.truststore-password-file",
            "readable file with the password and nothing else; empty for that of the keystore",
            "Where the password of the truststore is read.");

    public static final Setting<TlsStage> TLS_STAGE = GROUP.add(
            "mq.cluster.tls.stage",
            "name",
            "require",
            "accept, dial, require",
            "For switching TLS between nodes on while the cluster serves: the node accepts TLS beside plain text;"
                    + " it also dials with TLS; it refuses plain text. Only the last keeps strangers out.",
            TlsStage::parse);

    public static final Setting<Duration> ELECTION_TIMEOUT = GROUP.duration(
            "mq.cluster.election-timeout",
            "500ms",
            Duration.ofMillis(100),
            Duration.ofSeconds(30),
            "How long a node waits for its leader at least, and twice as long at most, before it stands for election.");

    public static final Setting<Long> SNAPSHOT_BYTES_PER_SECOND = GROUP.bytes(
            "mq.cluster.snapshot-bytes-per-second",
            "100MiB",
            SettingGroup.MIB,
            10 * SettingGroup.GIB,
            "How fast a node that was away for long, or begins with an empty directory, takes over what the others"
                    + " have: the slower, the less producers and consumers notice meanwhile.");

    private ClusterSettings() {}

    private static Optional<HostAndPort> address(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(ClusterSeeds.node(text));
    }
}
