package io.mq.cli.message;

import io.mq.cli.shell.Json;
import io.mq.client.Message;
import java.util.Map;
import java.util.Optional;

/**
 * A message that is to be published.
 *
 * @param partition empty where the key decides, or partitions take turns
 */
public record Draft(Content content, Optional<Integer> partition) {

    /** As REST takes it. */
    public Json toRequest() {
        return content.addAsBase64To(Json.of("partition", partition.orElse(null)));
    }

    Message toMessage() {
        Message message = Message.of(content.payload());
        if (content.key().isPresent()) {
            message = message.withKey(content.key().get());
        }
        for (Map.Entry<String, String> header : content.headers().entrySet()) {
            message = message.withHeader(header.getKey(), header.getValue());
        }
        return partition.isPresent() ? message.toPartition(partition.get()) : message;
    }
}
