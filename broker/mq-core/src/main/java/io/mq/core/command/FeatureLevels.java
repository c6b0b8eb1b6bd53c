package io.mq.core.command;

/**
 * The feature levels. Each level defines the formats that nodes may use in the log, in checkpoints and in messages to
 * each other. A shard stays at its level until the level is explicitly raised, which allows rolling upgrades and
 * rollbacks.
 */
public final class FeatureLevels {

    /** The level of the first release. */
    public static final int FIRST = 1;

    /** Adds the ability to raise the feature level, and the replication of messages larger than 16 MiB. */
    public static final int LEVELS = 2;

    /** Adds users, tokens, access rules and message encryption. */
    public static final int SECURITY = 3;

    /** Stores assignment generations in the Raft log, so that any node can be a group coordinator. */
    public static final int GENERATIONS = 4;

    /**
     * Stores partition placements and groups in the catalog, and lets nodes other than the group coordinator deliver
     * messages.
     */
    public static final int SCALE_OUT = 5;

    /** Adds queue groups, filters, scheduled messages and TTLs. */
    public static final int QUEUES = 6;

    /** Stores the payloads of larger Raft log entries in separate files. The level of mq 0.3.0. */
    public static final int PAYLOADS = 7;

    /** Adds the commands, tables and inter-node messages of mq 0.4.0. */
    public static final int RELEASE_0_4 = 8;

    /** Adds the commands and state machine rules of mq 0.5.0. */
    public static final int RELEASE_0_5 = 9;

    /** Adds the formats of mq 0.6.0. */
    public static final int RELEASE_0_6 = 10;

    /** Adds the formats and rules of mq 0.7.0. Not released yet, so new commands and settings belong here. */
    public static final int RELEASE_0_7 = 11;

    /** The previous release's level, which is written during a rolling upgrade. A shard below it accepts only the raise. */
    public static final int OLDEST_WRITTEN = RELEASE_0_6;

    /** The highest level that this version of mq supports. */
    public static final int NEWEST = RELEASE_0_7;

    private FeatureLevels() {}
}
