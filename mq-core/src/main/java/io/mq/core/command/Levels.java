package io.mq.core.command;

/**
 * The feature levels: each stands for what nodes of a version of mq can read in the log, in a checkpoint and from each
 * other. A shard keeps to the level that all nodes know until it is raised, so that a version can be exchanged node by
 * node, and back.
 */
public final class Levels {

    /** Of the first version that was released. */
    public static final int FIRST = 1;

    /** Nodes keep levels, and replicate messages of more than 16 MiB. */
    public static final int LEVELS = 2;

    /** Nodes keep users, tokens and rules, and encrypt messages. */
    public static final int SECURITY = 3;

    /** A partition's log has the generations of its readers, so that any node can be a group's home. */
    public static final int GENERATIONS = 4;

    /** The catalog keeps placements and groups, and consumers are sent messages by other nodes than their group's home. */
    public static final int SCALE_OUT = 5;

    /** Nodes keep queue groups, filters, scheduled messages and times to live. */
    public static final int QUEUES = 6;

    /** Nodes keep the payloads of their replicated logs' larger entries in files apart. Released with 0.3.0. */
    public static final int PAYLOADS = 7;

    /** The commands, tables and messages between nodes that 0.4.0 adds. */
    public static final int RELEASE_0_4 = 8;

    /** The newest that this version of mq knows. */
    public static final int NEWEST = RELEASE_0_4;

    private Levels() {}
}
