package io.mq.client;

/**
 * Receives the settlement result of each message that a {@link QueueListener} has started to process. The calls run one
 * at a time on a callback thread.
 */
@FunctionalInterface
public interface SettlementListener {

    /**
     * Called once per delivery, when the server has confirmed the settlement or the settlement has failed.
     *
     * @param state the message's new state, or null on failure. The server stores the state as durably as a published
     *     message.
     * @param failure the error, or null on success. After {@code LEASE_LOST}, the message may be redelivered. If
     *     {@link MqException#isOutcomeUnknown} is true, a response was lost and the settlement may have succeeded.
     */
    void onSettled(LeasedMessage message, DeliveryState state, MqException failure);
}
