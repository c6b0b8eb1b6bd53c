package io.mq.client;

/**
 * Receives the result of a send. At high message rates, a callback is cheaper than a future per message.
 *
 * <p>A producer's callbacks run one at a time on a callback thread. Within a partition, they run in the order of the
 * sends, unless some messages fail.
 */
@FunctionalInterface
public interface SendCallback {

    /**
     * Called once, when the message has been stored or has failed. Exactly one argument is non-null.
     *
     * @param published the partition and offset of the stored message, or null on failure
     * @param failure the error, or null on success. If {@link MqException#isOutcomeUnknown} is true, the message may
     *     still have been stored.
     */
    void completed(Published published, MqException failure);
}
