package io.mq.bench.features;

import java.io.Closeable;

/**
 * Performs operations through one API. Each method returns once the server has confirmed the operation. A driver
 * implements only what its API offers, and each {@link Scenario} names the APIs that it can use.
 *
 * <p>A <i>queue</i> is a topic and a queue group of the same name, as in JMS.
 */
interface Driver extends Closeable {

    /** Publishes in the API's fastest way. */
    void publish(String topic, Messages messages) throws Exception;

    /** Waits for each message's confirmation before it publishes the next. */
    void publishEach(String topic, Messages messages) throws Exception;

    default void transact(String topic, Messages messages, int perTransaction) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Reads all partitions from their start until the tally is complete, and commits for the group. */
    default void read(String topic, int partitions, String group, Tally tally) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Receives and settles messages until the tally is complete. */
    default void work(String queue, Work work, Tally tally) throws Exception {
        throw new UnsupportedOperationException();
    }

    default void createTopic(String topic) throws Exception {
        throw new UnsupportedOperationException();
    }

    default void deleteTopic(String topic) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Returns the number of partitions. */
    default int describeTopic(String topic) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Lists all topics, and returns their number. */
    default int listTopics() throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Creates a queue group. */
    default void createGroup(String group, String topic) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Returns the committed offset of a group that has one partition. */
    default long describeGroup(String group) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Commits for the first partition. */
    default void commit(String topic, String group, long offset) throws Exception {
        throw new UnsupportedOperationException();
    }

    @Override
    default void close() {}

    /** How a worker treats a queue. */
    enum Work {
        ACK,
        ACK_BY_PRIORITY,
        /** Acks even numbers, and nacks odd ones for an hour, which gives the queue's state the most ranges. */
        NACK_ODD;

        /** The messages that a worker asks for at once. */
        static final int PREFETCH = 500;

        boolean acks(int number) {
            return this != NACK_ODD || number % 2 == 0;
        }
    }
}
