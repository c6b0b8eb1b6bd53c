package io.mq.core.queue.lease;

import io.mq.core.queue.context.QueuedRecord;

/**
 * A message that is leased to a consumer, with the token that settles it.
 *
 * @param attempt the delivery attempt, starting at 1
 * @param tokenSuffix the text that follows the message id in the token; the same for all messages of a lease
 */
public record LeasedMessage(QueuedRecord message, int attempt, String tokenSuffix) {

    public String token() {
        return message.messageId() + tokenSuffix;
    }
}
