package io.mq.bench.peers.broker;

import java.io.Closeable;
import java.io.IOException;

/** A client for a broker whose consumers can share a partition and acknowledge messages individually. */
public interface QueueClient extends BrokerClient {

    /** The number of messages that a worker prefetches. It equals Kafka's default {@code max.poll.records}. */
    int PREFETCH = 500;

    /** The order in which workers ask for messages. Brokers without priorities ignore it. */
    enum Order {
        OLDEST_FIRST,
        PRIORITY
    }

    /**
     * Starts workers in a new group at the topic's oldest message. Each worker has its own connection and thread, and
     * acknowledges every message individually without waiting for the broker's response.
     *
     * @param deliveries is called concurrently by all workers
     * @param confirmed is notified of each ack that the broker confirms, and of every failure
     * @return a handle that stops the workers when closed
     */
    Closeable work(
            String topic, String group, int workers, Order order, Deliveries deliveries, Acknowledgements confirmed)
            throws IOException;
}
