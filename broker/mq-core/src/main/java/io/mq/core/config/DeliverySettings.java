package io.mq.core.config;

import java.time.Duration;

/** Settings for delivery to consumers ({@code mq.delivery.*} and {@code mq.queues.*}). */
public final class DeliverySettings {

    static final SettingGroup GROUP = new SettingGroup("Delivery");

    public static final Setting<Duration> STALL_TIMEOUT = GROUP.duration(
            "mq.delivery.stall-timeout",
            "5m",
            Duration.ofMillis(100),
            SettingGroup.DAY,
            "How long a group member may leave messages waiting before its partitions are reassigned.");

    public static final Setting<Duration> STALL_WARNING = GROUP.duration(
            "mq.delivery.stall-warning",
            "1m",
            Duration.ofSeconds(1),
            SettingGroup.DAY,
            "How long a group with consumers and waiting messages may make no progress before it is reported as stalled.");

    public static final Setting<Duration> RELEASE_TIMEOUT = GROUP.duration(
            "mq.delivery.release-timeout",
            "30s",
            Duration.ofMillis(100),
            SettingGroup.DAY,
            "How long a consumer (Consume) may take to release a partition that is being reassigned.");

    public static final Setting<Integer> DELIVERY_THREADS =
            GROUP.integer("mq.delivery.threads", "4", 1, 256, "Threads that read stored messages for subscribers.");

    public static final Setting<Long> TAIL_BYTES_MAX = GROUP.bytes(
            "mq.delivery.tail-bytes-max",
            "1MiB",
            0,
            SettingGroup.GIB,
            "Size of the in-memory cache of the newest messages, which serves consumers that have caught up.");

    public static final Setting<Long> QUEUE_STATE_BYTES_MAX = GROUP.bytes(
            "mq.queues.state-bytes-max",
            "40MiB",
            64 * SettingGroup.KIB,
            64 * SettingGroup.GIB,
            "Heap budget for the unsettled and dead messages of all queue groups. If unset, it grows with heap sizes above 384 MiB.");

    public static final Setting<Duration> CONNECTION_GRACE = GROUP.duration(
            "mq.connections.grace",
            "10s",
            Duration.ofSeconds(1),
            SettingGroup.DAY,
            "How long a connection record outlives its stream, so that the client can reconnect.");

    public static final Setting<Duration> CONNECTION_TIMEOUT = GROUP.duration(
            "mq.connections.timeout",
            "1m",
            Duration.ofSeconds(1),
            SettingGroup.DAY,
            "How long a connection record outlives its last heartbeat, an election or a restart.");

    private DeliverySettings() {}
}
