package io.mq.core.command;

/**
 * The position of a command in a journal.
 *
 * @param term the Raft term in which the command was logged; 0 on a single node
 * @param index increases with each command, except that all commands in a Raft log entry share an index
 */
public record LogPosition(long term, long index) {

    /** The position before the first command. */
    public static final LogPosition START = new LogPosition(0, 0);

    /** Returns a position in the journal of a single node, where the term is always 0. */
    public static LogPosition of(long index) {
        return new LogPosition(0, index);
    }
}
