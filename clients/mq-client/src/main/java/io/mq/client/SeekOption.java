package io.mq.client;

/** An option of {@link Admin#seek}. */
public enum SeekOption {
    /** Returns the result without changing anything. */
    DRY_RUN,

    /** A queue group drops its unsettled messages before the position, as it always does in a seek to the end. */
    SKIP_UNSETTLED,

    /** Creates a missing group at the position, instead of failing with {@code GROUP_NOT_FOUND}. */
    CREATE
}
