package io.mq.core.config;

import java.time.Duration;

/** Limits and timeouts of gRPC connections ({@code mq.grpc.*}). */
public final class GrpcSettings {

    static final SettingGroup GROUP = new SettingGroup("gRPC connections");

    public static final Setting<Integer> CONNECTIONS_MAX =
            GROUP.integer("mq.grpc.connections-max", "10000", 1, 1_000_000, "Maximum number of open gRPC connections.");

    public static final Setting<Integer> CALLS_MAX = GROUP.integer(
            "mq.grpc.calls-per-connection-max",
            "1000",
            1,
            1_000_000,
            "Maximum number of open calls (streams) per connection.");

    public static final Setting<Integer> RESETS_MAX = GROUP.integer(
            "mq.grpc.resets-per-connection-max",
            "2000",
            1,
            1_000_000,
            "Maximum number of calls that a connection may reset within 10 s before it is closed (HTTP/2 rapid reset).");

    public static final Setting<Duration> HEARTBEAT_INTERVAL = GROUP.duration(
            "mq.grpc.heartbeat-interval",
            "15s",
            Duration.ofMillis(100),
            SettingGroup.DAY,
            "The interval between heartbeats to a consumer (Consume) when there is nothing else to send.");

    /** The minimum is 10 s because grpc-java silently raises any lower keepalive time to that value. */
    public static final Setting<Duration> KEEPALIVE_TIME = GROUP.duration(
            "mq.grpc.keepalive-time",
            "10s",
            Duration.ofSeconds(10),
            SettingGroup.DAY,
            "The idle time after which the server sends a keepalive ping to a client.");

    public static final Setting<Duration> KEEPALIVE_TIMEOUT = GROUP.duration(
            "mq.grpc.keepalive-timeout",
            "5s",
            Duration.ofMillis(100),
            SettingGroup.DAY,
            "How long the server waits for a reply to a keepalive ping before it considers the client dead and reassigns its partitions.");

    private GrpcSettings() {}
}
