package io.mq.jms.internal.producer;

import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** The settings of one send. A time of 0 means no expiry, or no delay. */
record SendOptions(
        int deliveryMode, int priority, long timeToLiveMillis, long delayMillis, boolean hasId, boolean hasTimestamp) {
    /** The longest delay for which the broker schedules a message. */
    private static final Duration DELAY_MAX = Duration.ofDays(366);

    private static final String ID_PREFIX = "ID:" + UUID.randomUUID() + "-";
    private static final AtomicLong LAST_ID = new AtomicLong();

    static int checkDeliveryMode(int mode) throws JMSException {
        if (mode != DeliveryMode.PERSISTENT && mode != DeliveryMode.NON_PERSISTENT) {
            throw new JMSException("the delivery mode is " + mode + ", expected PERSISTENT or NON_PERSISTENT");
        }
        return mode;
    }

    static int checkPriority(int priority) throws JMSException {
        if (priority < 0 || priority > 9) {
            throw new JMSException("the priority is " + priority + ", expected 0 to 9");
        }
        return priority;
    }

    static long checkDelay(long millis) throws JMSException {
        if (millis < 0 || millis > DELAY_MAX.toMillis()) {
            throw new JMSException("the delivery delay is " + millis + " ms, expected 0 to 366 days");
        }
        return millis;
    }

    /** Sets the header fields that the specification leaves to the provider. */
    void stamp(Message message, Destination destination, long nowMillis) throws JMSException {
        message.setJMSDeliveryMode(checkDeliveryMode(deliveryMode));
        message.setJMSPriority(checkPriority(priority));
        message.setJMSMessageID(hasId ? ID_PREFIX + LAST_ID.incrementAndGet() : null);
        message.setJMSTimestamp(hasTimestamp ? nowMillis : 0);
        message.setJMSExpiration(
                timeToLiveMillis > 0 ? nowMillis + Math.min(timeToLiveMillis, Long.MAX_VALUE - nowMillis) : 0);
        message.setJMSDeliveryTime(nowMillis + delayMillis);
        message.setJMSDestination(destination);
    }
}
