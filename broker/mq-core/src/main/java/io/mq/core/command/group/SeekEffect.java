package io.mq.core.command.group;

/**
 * What a seek does to the messages of a queue group. Messages that are not in the group's memory are counted by their
 * offsets, so the first three counts include those that a filter or a time to live will drop.
 *
 * @param repeated the finished messages from the position on, which are delivered again
 * @param skipped the unsettled messages before the position that are dropped
 * @param kept the unsettled messages before the position that stay
 * @param restarted the running and retrying messages from the position on, which start anew
 * @param unchanged the parked, freed, redriven and edited messages from the position on, which stay as they are
 * @param dead the dead letters from the position on, which stay dead letters
 */
public record SeekEffect(long repeated, long skipped, long kept, long restarted, long unchanged, long dead) {
    public static final SeekEffect NONE = new SeekEffect(0, 0, 0, 0, 0, 0);

    public SeekEffect plus(SeekEffect other) {
        return new SeekEffect(
                repeated + other.repeated,
                skipped + other.skipped,
                kept + other.kept,
                restarted + other.restarted,
                unchanged + other.unchanged,
                dead + other.dead);
    }

    /** Returns whether {@link SeekCommand.Mode#MOVE}, which every feature level has, would do the same. */
    public boolean isSameAsMove() {
        return kept == 0 && unchanged == 0 && dead == 0;
    }
}
