package io.mq.core.config;

import io.mq.core.config.SocketAddresses.HostAndPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** The basic settings of a node, such as its listen addresses and data directory. */
public final class NodeSettings {

    static final SettingGroup GROUP = new SettingGroup("Node");

    public static final Setting<HostAndPort> ADDR = GROUP.address(
            "mq.addr",
            "[::1]:50051",
            "Where gRPC listens. With the default, 127.0.0.1:50051 too, as far as the host has both.");

    public static final Setting<HostAndPort> HTTP_ADDR =
            GROUP.address("mq.http-addr", "127.0.0.1:8080", "Where REST, metrics and health listen.");

    public static final Setting<String> NODE_ID = GROUP.add(
            "mq.node-id",
            "name",
            "",
            "1 to 63 letters, digits, '-', '_' and '.', a letter or digit first; empty for one that is made up",
            "What this node is called in its cluster; stays what it was at the node's first start in it.",
            NodeSettings::nodeId);

    public static final Setting<Path> DATA_DIR = GROUP.add(
            "mq.data-dir",
            "path",
            "data/mq",
            "writable directory, for one process",
            "Where everything is stored; relative paths start at the working directory.",
            NodeSettings::dataDirectory);

    public static final Setting<String> CONFIG = GROUP.add(
            "mq.config",
            "path",
            "",
            "readable file; empty for none",
            "A file with more of these keys, as properties; cannot be set in such a file.",
            Function.identity());

    public static final Setting<String> LOG_LEVEL = GROUP.add(
            "mq.log-level",
            "name",
            "info",
            "error, warning, info, debug",
            "The least important messages of mq that are shown.",
            NodeSettings::logLevel);

    public static final Setting<Duration> SHUTDOWN_GRACE = GROUP.duration(
            "mq.shutdown-grace",
            "5s",
            Duration.ZERO,
            Duration.ofSeconds(8),
            "How long calls in flight may take to finish after SIGTERM.");

    public static final Setting<Duration> UPGRADE_DELAY = GROUP.duration(
            "mq.upgrade-delay",
            "1h",
            Duration.ZERO,
            Duration.ofDays(365),
            "How long all nodes must have run a new version before it writes what the version before cannot read. Until"
                    + " then each node can go back; 'mq cluster upgrade' ends the wait.");

    private NodeSettings() {}

    private static Path dataDirectory(String text) {
        Parsers.require(!text.isEmpty(), "is empty");
        return Parsers.path(text);
    }

    private static String nodeId(String text) {
        Parsers.require(text.isEmpty() || text.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,62}"), "is no such name");
        return text;
    }

    private static String logLevel(String text) {
        Parsers.require(List.of("error", "warning", "info", "debug").contains(text), "is not one of these");
        return text;
    }
}
