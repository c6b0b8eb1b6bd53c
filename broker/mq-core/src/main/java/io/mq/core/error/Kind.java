package io.mq.core.error;

/**
 * The category of a {@link Reason}, modeled on gRPC's canonical status codes. An error's kind determines its gRPC
 * status and its HTTP status.
 */
public enum Kind {
    NOT_FOUND,
    ALREADY_EXISTS,
    INVALID_ARGUMENT,
    OUT_OF_RANGE,
    FAILED_PRECONDITION,
    ABORTED,
    RESOURCE_EXHAUSTED,
    UNAVAILABLE,
    OUTCOME_UNKNOWN,
    DATA_LOSS,
    UNAUTHENTICATED,
    PERMISSION_DENIED,
    INTERNAL
}
