package io.mq.core.queue.lease;

import io.mq.core.filter.Filter;

/**
 * Which of a queue's messages a consumer wants, and in what order.
 *
 * @param isByPriority whether messages with a higher priority come first
 * @param hasKeyAffinity whether a key's later messages go to the consumer that holds, or last held, the key
 */
public record Selection(Filter selector, boolean isByPriority, boolean hasKeyAffinity) {
    /** All messages, oldest first. */
    public static final Selection PLAIN = new Selection(Filter.ALL, false, false);

    /** @throws io.mq.core.error.BrokerException {@code INVALID_FIELD} if the selector is invalid */
    public static Selection parse(String selector, boolean isByPriority, boolean hasKeyAffinity) {
        return new Selection(Filter.parseSelector(selector), isByPriority, hasKeyAffinity);
    }

    public boolean isPlain() {
        return equals(PLAIN);
    }
}
