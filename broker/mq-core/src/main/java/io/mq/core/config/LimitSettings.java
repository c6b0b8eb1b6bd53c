package io.mq.core.config;

import io.mq.core.message.Names;

/** Limits on what clients can send and create ({@code mq.limits.*}). */
public final class LimitSettings {

    static final SettingGroup GROUP = new SettingGroup("Limits");

    /**
     * The highest value to which {@link #MESSAGE_BYTES_MAX} can be set. Code that reads stored messages must expect
     * this size whatever the current setting, because another node or an earlier configuration may have had a higher
     * limit.
     */
    public static final long MESSAGE_BYTES_LARGEST = 128 * SettingGroup.MIB;

    public static final Setting<Long> MESSAGE_BYTES_MAX = GROUP.bytes(
            "mq.limits.message-bytes-max",
            "8MiB",
            1,
            MESSAGE_BYTES_LARGEST,
            "Maximum size of a message (key, payload and headers). A topic may set a lower limit.");

    public static final Setting<Long> HEADER_BYTES_MAX = GROUP.bytes(
            "mq.limits.header-bytes-max",
            "64KiB",
            0,
            16 * SettingGroup.MIB,
            "Maximum total size of a message's header names and values.");

    public static final Setting<Integer> HEADERS_MAX =
            GROUP.integer("mq.limits.headers-max", "1000", 0, 100_000, "Maximum number of headers per message.");

    public static final Setting<Long> KEY_BYTES_MAX =
            GROUP.bytes("mq.limits.key-bytes-max", "64KiB", 0, 16 * SettingGroup.MIB, "Maximum size of a message key.");

    public static final Setting<Integer> NAME_CHARS_MAX = GROUP.integer(
            "mq.limits.name-chars-max",
            "249",
            1,
            Names.CHARS_MAX,
            "Maximum length of topic, consumer group and consumer names.");

    public static final Setting<Integer> METADATA_CHARS_MAX = GROUP.integer(
            "mq.limits.metadata-chars-max",
            "4096",
            0,
            1_000_000,
            "Maximum length of the metadata stored with a committed offset.");

    public static final Setting<Integer> TOPICS_MAX =
            GROUP.integer("mq.limits.topics-max", "10000", 1, 1_000_000, "Maximum number of topics.");

    public static final Setting<Integer> TOPIC_PARTITIONS_MAX = GROUP.integer(
            "mq.limits.topic-partitions-max", "1000", 1, 100_000, "Maximum number of partitions per topic.");

    public static final Setting<Integer> PARTITIONS_MAX = GROUP.integer(
            "mq.limits.partitions-max", "20000", 1, 1_000_000, "Maximum number of partitions across all topics.");

    public static final Setting<Integer> GROUPS_MAX = GROUP.integer(
            "mq.limits.groups-max",
            "10000",
            1,
            1_000_000,
            "Maximum number of consumer groups. Groups that have no members and have never committed are evicted to admit new groups, unless they hold messages back.");

    public static final Setting<Integer> GROUP_MEMBERS_MAX = GROUP.integer(
            "mq.limits.group-members-max", "1000", 1, 100_000, "Maximum number of members per group and topic.");

    public static final Setting<Integer> PRODUCERS_MAX = GROUP.integer(
            "mq.limits.producers-max",
            "100000",
            1,
            10_000_000,
            "Maximum number of idempotent producers whose state is kept.");

    public static final Setting<Integer> PRODUCER_PARTITIONS_MAX = GROUP.integer(
            "mq.limits.producer-partitions-max",
            "200000",
            1,
            10_000_000,
            "Maximum number of producer-partition pairs for which sequence numbers are kept.");

    public static final Setting<Integer> SUBSCRIPTIONS_MAX = GROUP.integer(
            "mq.limits.subscriptions-max", "10000", 1, 1_000_000, "Maximum number of open subscriptions.");

    public static final Setting<Long> IN_FLIGHT_BYTES_MAX = GROUP.bytes(
            "mq.limits.in-flight-bytes-max",
            "64MiB",
            SettingGroup.MIB,
            4 * SettingGroup.GIB,
            "If set, caps each memory share for requests, responses and commands in flight. When a share is full, calls wait or are rejected (BROKER_BUSY). If unset, the shares grow with the heap, up to 256 MiB each.");

    public static final Setting<Integer> HEAP_PERCENT = GROUP.integer(
            "mq.limits.heap-percent",
            "100",
            1,
            100,
            "The percentage of the maximum heap from which the memory budget is sized, but at least 256 MiB. Lower it if other applications share the JVM.");

    private LimitSettings() {}
}
