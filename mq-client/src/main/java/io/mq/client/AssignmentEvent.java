package io.mq.client;

/** A change in a consumer's assignment, to be reported to the {@link RebalanceListener}. */
record AssignmentEvent(Change change, AssignedPartition partition) {

    enum Change {
        ASSIGNED,
        REVOKED,
        LOST
    }
}
