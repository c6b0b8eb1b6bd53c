package io.mq.client;

/**
 * Is told once of each message that a {@link QueueListener} has begun; one call at a time,
 * on the client's callback executor.
 */
@FunctionalInterface
public interface SettlementListener {

    /**
     * @param state what the message is now, as durably as it is stored; null where the settlement has failed
     * @param failure null where it is confirmed. After {@code LEASE_LOST} the message may be delivered again. With {@link
     *     MqException#isOutcomeUnknown}, an answer was lost and the settlement may have counted.
     */
    void onSettled(LeasedMessage message, DeliveryState state, MqException failure);
}
