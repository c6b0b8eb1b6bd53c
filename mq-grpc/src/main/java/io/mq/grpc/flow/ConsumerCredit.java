package io.mq.grpc.flow;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.proto.Credit;
import java.util.Map;

/**
 * Tracks how many more messages and bytes a consumer is willing to receive. A batch may be sent whenever both counts
 * are positive, even if it exceeds them. Otherwise a large batch might never be delivered. For example, sending 100
 * bytes with a credit of 60 leaves -40, and the consumer must grant more than 40 to receive the next batch.
 *
 * <p>Not thread-safe.
 */
public final class ConsumerCredit {

    private long messages;
    private long bytes;

    /** @throws BrokerException {@link Reason#INVALID_FIELD} if the credit is negative or the total would overflow */
    public void add(Credit more) {
        if (more.getMessages() < 0 || more.getBytes() < 0) {
            throw invalid("must not be negative, found %d messages and %d bytes"
                    .formatted(more.getMessages(), more.getBytes()));
        }
        try {
            long sum = Math.addExact(messages, more.getMessages());
            bytes = Math.addExact(bytes, more.getBytes());
            messages = sum;
        } catch (ArithmeticException e) {
            throw invalid("must stay below 2^63 in total");
        }
    }

    private static BrokerException invalid(String text) {
        return BrokerException.of(Reason.INVALID_FIELD, "credit " + text, Map.of("field", "credit"));
    }

    public boolean isAvailable() {
        return messages > 0 && bytes > 0;
    }

    public long messages() {
        return messages;
    }

    public long bytes() {
        return bytes;
    }

    public void clear() {
        messages = 0;
        bytes = 0;
    }

    public void take(int someMessages, long someBytes) {
        messages -= someMessages;
        bytes -= someBytes;
    }
}
