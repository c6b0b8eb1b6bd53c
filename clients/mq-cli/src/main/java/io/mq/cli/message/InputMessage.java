package io.mq.cli.message;

import io.mq.cli.shell.Json;
import io.mq.client.Message;
import java.util.Optional;

/**
 * A message to be published.
 *
 * @param partition the target partition, or empty to choose by key or round-robin
 */
public record InputMessage(Content content, Optional<Integer> partition) {

    /** Returns the JSON body of a REST publish request. */
    public Json toRequest() {
        return content.addAsBase64To(Json.of("partition", partition.orElse(null)));
    }

    Message toMessage() {
        Message message = Message.of(content.toRecord());
        return partition.isPresent() ? message.toPartition(partition.get()) : message;
    }
}
