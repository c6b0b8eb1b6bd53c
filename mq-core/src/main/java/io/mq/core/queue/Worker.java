package io.mq.core.queue;

import io.mq.core.error.BrokerException;

/**
 * The receiving end of a queue's stream: an open call of some edge.
 *
 * <h2>Threads</h2>
 * Called by one thread at a time, which must not be kept waiting.
 */
public interface Worker {
    /** How many messages it can take now. When that grows, {@link Membership#resume} has to be called. */
    int room();

    /** It has to open the parcel or release it. */
    void take(Parcel parcel);

    /** Nothing more follows. What it holds stays leased. */
    void end(BrokerException reason);
}
