package io.mq.client;

/** How far the job is that hands a group its dead and parked messages again. */
public record RedriveProgress(State state, long redriven, long remaining) {

    public enum State {
        /** There has been no job. */
        NONE,
        RUNNING,
        STOPPED,
        CANCELLED,
        FINISHED,
        /** A state that a later version of the server has. */
        UNKNOWN
    }

    static RedriveProgress of(io.mq.proto.RedriveProgress proto) {
        return new RedriveProgress(
                Fields.named(State.values(), proto.getState()).orElse(State.UNKNOWN),
                proto.getRedriven(),
                proto.getRemaining());
    }
}
