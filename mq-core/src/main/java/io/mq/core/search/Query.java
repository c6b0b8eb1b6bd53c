package io.mq.core.search;

import java.util.Optional;

/**
 * What a search or a tail looks for.
 *
 * @param partition empty for all
 * @param payloadBytesMax longer payloads are searched whole, and cut in the answer
 * @param cursor of the answer before; empty for the first
 */
public record Query(
        String topic,
        Optional<Integer> partition,
        Criteria criteria,
        int messagesMax,
        int payloadBytesMax,
        String cursor) {

    boolean covers(int number) {
        return partition.isEmpty() || partition.get() == number;
    }

    Query limitedTo(int messages) {
        return new Query(topic, partition, criteria, Math.min(messages, messagesMax), payloadBytesMax, cursor);
    }
}
