package io.mq.core.backlog;

/** The progress of the most recent redrive. */
public record RedriveProgress(State state, long redriven, long remaining) {
    public static final RedriveProgress NONE = new RedriveProgress(State.NONE, 0, 0);

    /**
     * The state of a redrive, stored by ordinal. If the partitions are in different states, the state with the highest
     * ordinal is reported.
     */
    public enum State {
        NONE,
        FINISHED,
        CANCELLED,
        STOPPED,
        RUNNING
    }

    public RedriveProgress plus(RedriveProgress other) {
        return new RedriveProgress(
                state.compareTo(other.state) > 0 ? state : other.state,
                redriven + other.redriven,
                remaining + other.remaining);
    }
}
