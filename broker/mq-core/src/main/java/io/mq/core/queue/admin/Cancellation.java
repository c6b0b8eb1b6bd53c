package io.mq.core.queue.admin;

/** The result of cancelling a message by its id. */
public enum Cancellation {
    CANCELLED,
    ALREADY_CANCELLED,
    /** The message is leased, or has ended in another way. */
    TOO_LATE;

    public boolean isCancelled() {
        return this != TOO_LATE;
    }

    /** Returns the number of messages that the call has changed. */
    public int changed() {
        return this == CANCELLED ? 1 : 0;
    }
}
