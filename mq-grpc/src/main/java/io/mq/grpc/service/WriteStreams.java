package io.mq.grpc.service;

import io.mq.core.broker.Broker;
import io.mq.core.cluster.Operation;
import io.mq.core.error.BrokerException;
import io.mq.grpc.transport.OpenStreams;
import java.util.function.Function;

/**
 * Tracks the open streams of one kind that write messages. They end when this node can no longer accept writes, so that
 * their clients reconnect to the leader.
 *
 * <p>Thread-safe.
 */
final class WriteStreams<S extends OpenStreams.Stream> {

    private final OpenStreams<S> streams = new OpenStreams<>();
    private final Broker broker;

    WriteStreams(Broker broker) {
        this.broker = broker;
        broker.leadership().onChange(this::endAllUnlessLeading);
    }

    /** See {@link OpenStreams#open}. */
    S open(Function<Runnable, S> opener) {
        S opened = streams.open(opener);
        // If this node lost the leadership just before the stream was registered, the listener has missed the stream.
        endAllUnlessLeading();
        return opened;
    }

    private void endAllUnlessLeading() {
        if (!broker.router().route(Operation.MESSAGES).isLeading()) {
            streams.endAll(BrokerException.notLeading("this node is not the leader; retry the call"));
        }
    }

    /** See {@link OpenStreams#endAll(String)}. */
    void endAll(String advice) {
        streams.endAll(advice);
    }
}
