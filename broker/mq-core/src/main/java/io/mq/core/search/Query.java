package io.mq.core.search;

import java.util.Optional;

/**
 * The parameters of a search or tail request.
 *
 * @param partition the partition to search; empty for all partitions
 * @param payloadBytesMax longer payloads are searched in full but truncated in the response
 * @param cursor the cursor from the previous response; empty for the first request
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
