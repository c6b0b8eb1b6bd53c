package io.mq.core.queue.settle;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.MessageId;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.util.HexFormat;

/** The token that settles a leased message: {@code <message id>-<lease id>}. It is opaque to clients. */
public record Token(PartitionId partition, long offset, long leaseId) {

    /** @throws BrokerException {@link Reason#INVALID_FIELD} if the token is malformed or belongs to another topic */
    public static Token parse(String text, Topic topic) {
        int afterTopic = text.indexOf('-');
        int afterPartition = text.indexOf('-', afterTopic + 1);
        int afterOffset = text.indexOf('-', afterPartition + 1);
        if (text.endsWith("-")) {
            throw foreignTo(topic);
        }
        try {
            long partition = parseDecimal(text, afterTopic + 1, afterPartition);
            if (parseDecimal(text, 0, afterTopic) != topic.id() || partition >= topic.partitions()) {
                throw foreignTo(topic);
            }
            return new Token(
                    topic.partition((int) partition),
                    parseDecimal(text, afterPartition + 1, afterOffset),
                    HexFormat.fromHexDigitsToLong(text, afterOffset + 1, text.length()));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw foreignTo(topic);
        }
    }

    /** Faster than {@link Long#parseLong}, which supports every radix and the digits of every script. */
    private static long parseDecimal(String text, int from, int to) {
        if (from >= to) {
            // The number is empty, or the dash after it is missing.
            throw new NumberFormatException();
        }
        long number = 0;
        for (int i = from; i < to; i++) {
            char digit = text.charAt(i);
            if (digit < '0' || digit > '9') {
                throw new NumberFormatException();
            }
            number = Math.addExact(Math.multiplyExact(number, 10), digit - '0');
        }
        return number;
    }

    private static BrokerException foreignTo(Topic topic) {
        return Bounds.invalid(
                "token", "must be the token of a message received from topic '%s'".formatted(topic.name()));
    }

    /** Returns the text that follows the message id in all tokens of a lease. */
    public static String suffixOf(long leaseId) {
        return "-" + Long.toHexString(leaseId);
    }

    @Override
    public String toString() {
        return MessageId.of(partition, offset) + suffixOf(leaseId);
    }
}
