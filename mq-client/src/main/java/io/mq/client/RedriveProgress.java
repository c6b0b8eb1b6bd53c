package io.mq.client;

/**
 * The progress of a redrive, which is a background job that redelivers a queue group's dead and parked messages.
 *
 * @param state the state of the job
 * @param redriven the number of messages returned to the queue so far
 * @param remaining the number of messages that the job has not reached yet
 */
public record RedriveProgress(State state, long redriven, long remaining) {

    public enum State {
        /** No redrive has been started. */
        NONE,
        RUNNING,
        STOPPED,
        CANCELLED,
        FINISHED,
        /** A state from a newer server that this client does not know. */
        UNKNOWN
    }

    static RedriveProgress of(io.mq.proto.RedriveProgress proto) {
        return new RedriveProgress(
                Fields.named(State.values(), proto.getState()).orElse(State.UNKNOWN),
                proto.getRedriven(),
                proto.getRemaining());
    }
}
