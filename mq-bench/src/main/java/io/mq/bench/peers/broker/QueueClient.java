package io.mq.bench.peers.broker;

import java.io.Closeable;
import java.io.IOException;

/** The client of a broker whose consumers can share a partition and acknowledge single messages. */
public interface QueueClient extends BrokerClient {

    /** How many messages a worker takes ahead: the default of Kafka's {@code max.poll.records}. */
    int PREFETCH = 500;

    /**
     * Starts a new group at the topic's oldest message. Each worker has a connection and a thread of its own, acknowledges
     * each message by itself, and does not wait for the broker's answer.
     *
     * @param deliveries is called by all workers
     * @param confirmed hears of each ack that the broker has confirmed, and of all that fails
     * @return ends the workers
     */
    Closeable work(String topic, String group, int workers, Deliveries deliveries, Acknowledgements confirmed)
            throws IOException;
}
