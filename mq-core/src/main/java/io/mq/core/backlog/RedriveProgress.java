package io.mq.core.backlog;

/** How far the last redrive has come. */
public record RedriveProgress(State state, long redriven, long remaining) {
    public static final RedriveProgress NONE = new RedriveProgress(State.NONE, 0, 0);

    /** Stored by position. A job is in the last of these that any of its partitions is in. */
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
