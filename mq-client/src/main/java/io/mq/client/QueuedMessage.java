package io.mq.client;

import java.time.Instant;
import java.util.Optional;

/**
 * A message that a queue group is not done with.
 *
 * @param timestamp when it joined its topic
 * @param original of an edited message, while the topic or its dead letters keep it
 */
public record QueuedMessage(
        MessagePlace place,
        Instant timestamp,
        MessageContent content,
        Explanation explanation,
        Optional<MessageContent> original) {

    static QueuedMessage of(io.mq.proto.QueuedMessage proto) {
        io.mq.proto.Message message = proto.getMessage();
        return new QueuedMessage(
                new MessagePlace(message.getPartition(), message.getOffset()),
                Times.of(message.getTimestamp()),
                new MessageContent(message),
                Explanation.of(proto.getExplanation()),
                Fields.optional(proto.hasOriginal(), new MessageContent(proto.getOriginal())));
    }
}
