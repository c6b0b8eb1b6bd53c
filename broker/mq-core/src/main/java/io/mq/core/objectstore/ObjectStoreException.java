package io.mq.core.objectstore;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.time.Duration;

/** A failure of the object store, as opposed to a failure of the node's own disk. */
public class ObjectStoreException extends IOException {

    public ObjectStoreException(String message) {
        super(message);
    }

    public ObjectStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the retryable error that a client receives for this failure. */
    public BrokerException toBrokerException() {
        return BrokerException.of(Reason.STORE_UNAVAILABLE, getMessage()).retryAfter(Duration.ofSeconds(1));
    }
}
