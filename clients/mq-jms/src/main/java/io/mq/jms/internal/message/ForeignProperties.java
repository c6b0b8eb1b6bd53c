package io.mq.jms.internal.message;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import java.util.Map;

/** The rules for properties that have a meaning for Artemis or ActiveMQ. */
public final class ForeignProperties {
    /** Artemis' other name for {@code JMSXGroupID}. */
    static final String GROUP_ID = "_AMQ_GROUP_ID";

    /** Properties that instruct Artemis or ActiveMQ, with advice. Ignoring one would silently change the delivery. */
    private static final Map<String, String> INSTRUCTIONS = Map.of(
            "_AMQ_SCHED_DELIVERY",
            "use setDeliveryDelay",
            "AMQ_SCHEDULED_DELAY",
            "use setDeliveryDelay",
            "AMQ_SCHEDULED_PERIOD",
            "send each repetition with setDeliveryDelay",
            "AMQ_SCHEDULED_REPEAT",
            "send each repetition with setDeliveryDelay",
            "AMQ_SCHEDULED_CRON",
            "send each repetition with setDeliveryDelay",
            "_AMQ_LVQ_NAME",
            "remove it, and skip outdated values in the consumer");

    private ForeignProperties() {}

    /**
     * Refuses a message that asks for a feature that mq does not have. Call this before setting the header fields,
     * because Artemis stores {@code JMSDeliveryTime} as an instruction.
     */
    public static void requireSupported(Message message) throws JMSException {
        for (var instruction : INSTRUCTIONS.entrySet()) {
            if (message.propertyExists(instruction.getKey()) && !isForwarded(message)) {
                throw new MessageFormatException(
                        "mq does not support the property " + instruction.getKey() + "; " + instruction.getValue());
            }
        }
    }

    /** A foreign message with a destination has been sent before, so a broker has already followed its instructions. */
    private static boolean isForwarded(Message message) throws JMSException {
        return !(message instanceof MqMessage) && message.getJMSDestination() != null;
    }

    /** Returns whether a property concerns only the broker that a foreign message comes from. */
    static boolean isInternal(String name) {
        return INSTRUCTIONS.containsKey(name) || name.startsWith("_AMQ_LARGE_");
    }
}
