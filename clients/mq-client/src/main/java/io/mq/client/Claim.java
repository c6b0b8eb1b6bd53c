package io.mq.client;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A {@link ConnectionRecord}'s hold on a client id, a temporary destination or a subscription. It lasts until it or its
 * record is closed, or the record is lost. Thread-safe.
 */
public final class Claim implements AutoCloseable {

    private final ConnectionRecord owner;
    private final long id;
    private final String name;
    private final String consumerIdPrefix;
    private final AtomicLong consumers = new AtomicLong();

    Claim(ConnectionRecord owner, long id, String name, String consumerIdPrefix) {
        this.owner = owner;
        this.id = id;
        this.name = name;
        this.consumerIdPrefix = consumerIdPrefix;
    }

    /** Returns the client id, the temporary destination's topic (and a queue's group), or the subscription's group. */
    public String name() {
        return name;
    }

    /**
     * Returns a new id for a consumer of this temporary queue or subscription. The server refuses other consumers of a
     * temporary queue and of any subscription but a shared durable one. When the claim has ended, it refuses this id
     * with {@code CONNECTION_LOST}.
     */
    public String newConsumerId() {
        return consumerIdPrefix + consumers.incrementAndGet();
    }

    /**
     * Releases the claim; close its consumers first. Before it returns, this deletes a temporary destination, or a
     * non-durable subscription that has no other claim. Calling this method again is harmless.
     *
     * @throws MqException if the server does not respond in time. The client keeps trying in the background.
     */
    @Override
    public void close() {
        owner.release(id);
    }
}
