package io.mq.core.queue;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.MessageId;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What settles a leased message: {@code <message id>-<lease id>}. Clients take it as it is. */
record Token(PartitionId partition, long offset, long leaseId) {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})-(\\d{1,9})-(\\d{1,18})-([0-9a-f]{1,16})");

    /** @throws BrokerException {@link Reason#INVALID_FIELD} for what no receive from this topic has answered */
    static Token parse(String text, Topic topic) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()
                || Integer.parseInt(parts.group(1)) != topic.id()
                || Integer.parseInt(parts.group(2)) >= topic.partitions()) {
            throw Bounds.invalid("token", "must be one that came with a message of topic '%s'".formatted(topic.name()));
        }
        return new Token(
                topic.partition(Integer.parseInt(parts.group(2))),
                Long.parseLong(parts.group(3)),
                Long.parseUnsignedLong(parts.group(4), 16));
    }

    @Override
    public String toString() {
        return MessageId.of(partition, offset) + "-" + Long.toHexString(leaseId);
    }
}
