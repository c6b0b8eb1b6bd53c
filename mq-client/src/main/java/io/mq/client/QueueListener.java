package io.mq.client;

/** Works on the messages of a queue group, and settles each by how it returns. */
@FunctionalInterface
public interface QueueListener {

    /**
     * Returning acknowledges the message. Runs on a thread of the worker's own, and may block.
     *
     * @throws SettleException to nack with a delay, reject, park or release
     * @throws Exception any other is a nack with its text: the message comes again after the group's backoff
     */
    void onMessage(LeasedMessage message) throws Exception;
}
