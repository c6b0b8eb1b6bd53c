package io.mq.client;

import io.mq.client.internal.support.Fields;

/**
 * The progress of a redrive, which is a background job that redelivers a queue group's dead and parked messages.
 *
 * @param state the state of the job
 * @param redriven the number of messages returned to the queue so far
 * @param remaining the number of messages that the job has not reached yet
 */
public record RedriveProgress(State state, long redriven, long remaining) {

    /** The state of a redrive. */
    public enum State {
        /** No redrive has been started. */
        NONE,
        RUNNING,
        /** The redrive is paused and can be resumed. */
        STOPPED,
        /** The redrive was cancelled. Messages that it had not reached stay dead or parked. */
        CANCELLED,
        /** The redrive has returned all its messages to the queue. */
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
