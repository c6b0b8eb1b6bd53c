package io.mq.core.config;

import java.time.Duration;

/** Limits and timeouts of gRPC connections ({@code mq.grpc.*}). */
public final class GrpcSettings {

    static final SettingGroup GROUP = new SettingGroup("gRPC connections");

    public static final Setting<Integer> CONNECTIONS_MAX =
            GROUP.integer("mq.grpc.connections-max", "10000", 1, 1_000_000, "Open gRPC connections in all.");

    public static final Setting<Integer> CALLS_MAX = GROUP.integer(
            "mq.grpc.calls-per-connection-max", "1000", 1, 1_000_000, "Open calls (streams) of one connection.");

    public static final Setting<Integer> RESETS_MAX = GROUP.integer(
            "mq.grpc.resets-per-connection-max",
            "2000",
            1,
            1_000_000,
            "Calls that one connection may reset within 10 s before it is closed (HTTP/2 rapid reset).");

    public static final Setting<Duration> HEARTBEAT_INTERVAL = GROUP.duration(
            "mq.grpc.heartbeat-interval",
            "15s",
            Duration.ofMillis(100),
            SettingGroup.DAY,
            "How often a consumer (Consume) hears from the server when there is nothing else to send.");

    /** The minimum is 10 s because grpc-java silently raises any lower keepalive time to that value. */
    public static final Setting<Duration> KEEPALIVE_TIME = GROUP.duration(
            "mq.grpc.keepalive-time",
            "10s",
            Duration.ofSeconds(10),
            SettingGroup.DAY,
            "After this silence the server asks a client whether it is still there.");

    public static final Setting<Duration> KEEPALIVE_TIMEOUT = GROUP.duration(
            "mq.grpc.keepalive-timeout",
            "5s",
            Duration.ofMillis(100),
            SettingGroup.DAY,
            "A client that has not answered by then is dead, and its partitions go to others.");

    private GrpcSettings() {}
}
