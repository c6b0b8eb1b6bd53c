package io.mq.core.config;

import io.mq.core.message.Names;

/** Limits on what clients can send and create ({@code mq.limits.*}). */
public final class LimitSettings {

    static final SettingGroup GROUP = new SettingGroup("Limits");

    /**
     * The upper bound of {@link #MESSAGE_BYTES_MAX}. A stored message can be this large regardless of the current
     * setting, because it may have been accepted by another node or under an earlier configuration.
     */
    public static final long MESSAGE_BYTES_LARGEST = 128 * SettingGroup.MIB;

    public static final Setting<Long> MESSAGE_BYTES_MAX = GROUP.bytes(
            "mq.limits.message-bytes-max",
            "8MiB",
            1,
            MESSAGE_BYTES_LARGEST,
            "Largest message (key, payload and headers) where the topic does not say, and the most a topic may say.");

    public static final Setting<Long> HEADER_BYTES_MAX = GROUP.bytes(
            "mq.limits.header-bytes-max",
            "64KiB",
            0,
            16 * SettingGroup.MIB,
            "All headers of a message together, names and values.");

    public static final Setting<Integer> HEADERS_MAX =
            GROUP.integer("mq.limits.headers-max", "1000", 0, 100_000, "Headers of one message.");

    public static final Setting<Long> KEY_BYTES_MAX =
            GROUP.bytes("mq.limits.key-bytes-max", "64KiB", 0, 16 * SettingGroup.MIB, "The key of a message.");

    public static final Setting<Integer> NAME_CHARS_MAX = GROUP.integer(
            "mq.limits.name-chars-max", "249", 1, Names.CHARS_MAX, "Names of topics, consumer groups and consumers.");

    public static final Setting<Integer> METADATA_CHARS_MAX = GROUP.integer(
            "mq.limits.metadata-chars-max", "4096", 0, 1_000_000, "The note that comes with a committed offset.");

    public static final Setting<Integer> TOPICS_MAX =
            GROUP.integer("mq.limits.topics-max", "10000", 1, 1_000_000, "Topics in all.");

    public static final Setting<Integer> TOPIC_PARTITIONS_MAX =
            GROUP.integer("mq.limits.topic-partitions-max", "1000", 1, 100_000, "Partitions of one topic.");

    public static final Setting<Integer> PARTITIONS_MAX =
            GROUP.integer("mq.limits.partitions-max", "20000", 1, 1_000_000, "Partitions of all topics together.");

    public static final Setting<Integer> GROUPS_MAX = GROUP.integer(
            "mq.limits.groups-max",
            "10000",
            1,
            1_000_000,
            "Consumer groups in all. Those that have never committed and have no members make room for others.");

    public static final Setting<Integer> GROUP_MEMBERS_MAX =
            GROUP.integer("mq.limits.group-members-max", "1000", 1, 100_000, "Members of one group in one topic.");

    public static final Setting<Integer> PRODUCERS_MAX = GROUP.integer(
            "mq.limits.producers-max", "100000", 1, 10_000_000, "Producers with an id that are remembered in all.");

    public static final Setting<Integer> PRODUCER_PARTITIONS_MAX = GROUP.integer(
            "mq.limits.producer-partitions-max",
            "200000",
            1,
            10_000_000,
            "Pairs of such a producer and a partition that it has written to, in all.");

    public static final Setting<Integer> SUBSCRIPTIONS_MAX =
            GROUP.integer("mq.limits.subscriptions-max", "10000", 1, 1_000_000, "Open subscriptions in all.");

    public static final Setting<Long> IN_FLIGHT_BYTES_MAX = GROUP.bytes(
            "mq.limits.in-flight-bytes-max",
            "64MiB",
            SettingGroup.MIB,
            4 * SettingGroup.GIB,
            "If set, caps each memory share for requests, responses and commands in flight; beyond a share, calls wait or are"
                    + " refused (BROKER_BUSY). Unless it is set, the shares follow the heap alone.");

    private LimitSettings() {}
}
