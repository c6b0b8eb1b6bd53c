package io.mq.client.internal.consumer;

/** A change in a consumer's assignment, to be reported to the {@code RebalanceListener}. */
public record AssignmentEvent(Change change, AssignedPartition partition) {

    enum Change {
        ASSIGNED,
        REVOKED,
        LOST
    }
}
