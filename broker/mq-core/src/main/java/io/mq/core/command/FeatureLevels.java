package io.mq.core.command;

/**
 * The feature levels. Each level defines the formats and rules that nodes may use in the log, in checkpoints and in
 * messages to each other. A shard stays at its level until a {@link RaiseLevelCommand}, which allows rolling upgrades and
 * rollbacks.
 *
 * <p>Only {@link #OLDEST_WRITTEN} and {@link #NEWEST} are written and served. Lower levels matter only to the state
 * machine, which replays old entries by their rules.
 */
public final class FeatureLevels {

    /** The level of mq 0.2.0, and of a shard that has not been raised yet. Levels 2 to 7 came with 0.3.0. */
    public static final int FIRST = 1;

    public static final int RELEASE_0_4 = 8;
    public static final int RELEASE_0_5 = 9;
    public static final int RELEASE_0_6 = 10;

    /** Not released yet, so new commands and settings belong here. */
    public static final int RELEASE_0_7 = 11;

    /** The previous release's level, which is written during a rolling upgrade. A shard below it accepts only the raise. */
    public static final int OLDEST_WRITTEN = RELEASE_0_6;

    /** The highest level that this version of mq supports. */
    public static final int NEWEST = RELEASE_0_7;

    private FeatureLevels() {}
}
