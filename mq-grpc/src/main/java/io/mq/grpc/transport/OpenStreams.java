package io.mq.grpc.transport;

import io.mq.core.error.BrokerException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Tracks the open streams of one kind, so that they can be ended at shutdown.
 *
 * <p>Thread-safe.
 */
public final class OpenStreams<S extends OpenStreams.Stream> {

    private final Map<Object, S> streams = new ConcurrentHashMap<>();

    /** The error with which new streams are ended. Null until the shutdown begins. */
    private volatile BrokerException closeReason;

    /** A long-lived call. */
    public interface Stream {

        /** Starts the stream. Called once, before the call's first message. */
        void begin();

        /** Ends the call asynchronously with the given error. May be called from any thread. */
        void endLater(BrokerException reason);
    }

    /**
     * Creates, registers and starts a stream.
     *
     * @param opener creates the stream, given a callback that the stream must run when it ends
     */
    public <T extends S> T open(Function<Runnable, T> opener) {
        Object key = new Object();
        T opened = opener.apply(() -> streams.remove(key));
        streams.put(key, opened);
        opened.begin();
        BrokerException reason = closeReason;
        if (reason != null) {
            opened.endLater(reason);
        }
        return opened;
    }

    /**
     * Ends all open streams, and any that are opened later. Called at shutdown.
     *
     * @param advice the part of the error message that suggests what the client should do
     */
    public void endAll(String advice) {
        BrokerException reason = BrokerException.shuttingDown(advice);
        closeReason = reason;
        endAll(reason);
    }

    public void endAll(BrokerException reason) {
        streams.values().forEach(stream -> stream.endLater(reason));
    }
}
