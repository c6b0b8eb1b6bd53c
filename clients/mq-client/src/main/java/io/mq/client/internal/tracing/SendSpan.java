package io.mq.client.internal.tracing;

import io.mq.batch.Record;

/** The span of one message that is being sent. Either {@link #stored} or {@link #failed} ends it. Thread-safe. */
public interface SendSpan {

    /** Returns the record with the trace headers appended, or the same record if it has its own trace context. */
    Record addContextTo(Record record);

    /** Notes that the message is sent without trace headers, because it would exceed a limit with them. */
    void contextDropped();

    /**
     * Ends the span successfully.
     *
     * @param partition negative for a message in a transaction, whose partition the server chooses
     * @param offset negative for a scheduled message, which has no offset yet
     */
    void stored(int partition, long offset);

    void failed(Throwable failure);

    /** Runs a task in the context that was current when the application sent the message. */
    void runInSenderContext(Runnable task);
}
