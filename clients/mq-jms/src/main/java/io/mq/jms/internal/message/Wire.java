package io.mq.jms.internal.message;

import io.mq.batch.Surrogates;
import jakarta.jms.MessageFormatException;
import java.util.Set;

/** The header names and content types of the wire format, which {@code docs/reference/jms-messages.md} describes. */
final class Wire {

    static final String MESSAGE_ID = "JMSMessageID";
    static final String TIMESTAMP = "JMSTimestamp";
    static final String CORRELATION_ID = "JMSCorrelationID";
    static final String TYPE = "JMSType";
    static final String REPLY_TO = "JMSReplyTo";
    static final String DELIVERY_MODE = "JMSDeliveryMode";
    static final String DELIVERY_TIME = "JMSDeliveryTime";
    static final String PRIORITY = "mq.priority";
    static final String EXPIRES = "mq.expires";
    static final String TYPES = "mq.types";
    static final String CONTENT_TYPE = "content-type";

    /** Names the body type if the application uses {@link #CONTENT_TYPE} as a property. */
    static final String BODY_TYPE = "mq.body";

    static final String GROUP_ID = "JMSXGroupID";
    static final String DELIVERY_COUNT = "JMSXDeliveryCount";
    /** Properties that stand for fields of the record. They are not stored as headers. */
    static final String TOMBSTONE = "JMS_mq_tombstone";

    static final String CREATE_TIME = "JMS_mq_createTime";

    static final String NON_PERSISTENT = "NON_PERSISTENT";

    static final String TEXT = "text/plain; charset=utf-8";
    static final String NULL_TEXT = "application/vnd.mq.null-text";
    static final String BYTES = "application/octet-stream";
    static final String MAP = "application/vnd.mq.map+json";
    static final String STREAM = "application/vnd.mq.stream+json";
    static final String OBJECT = "application/x-java-serialized-object";
    static final String NO_BODY = "application/vnd.mq.no-body";

    private static final Set<String> FIELDS =
            Set.of(MESSAGE_ID, TIMESTAMP, CORRELATION_ID, TYPE, REPLY_TO, DELIVERY_MODE, DELIVERY_TIME);

    private Wire() {}

    /** Returns whether a property is derived from the record or its delivery, and so is not stored as a header. */
    static boolean isDerived(String name) {
        return name.equals(GROUP_ID)
                || name.equals(DELIVERY_COUNT)
                || name.equals(TOMBSTONE)
                || name.equals(CREATE_TIME);
    }

    /** Returns whether a header belongs to the provider, and so cannot be a property. */
    static boolean isReserved(String name) {
        return name.startsWith("mq.") ? !name.startsWith("mq.dead.") : FIELDS.contains(name);
    }

    /** Refuses a text that UTF-8 would store with a question mark in it. */
    static String requireEncodable(String name, String text) throws MessageFormatException {
        try {
            return Surrogates.requirePaired(name, text);
        } catch (IllegalArgumentException e) {
            throw new MessageFormatException(e.getMessage());
        }
    }
}
