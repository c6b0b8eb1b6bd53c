package io.mq.core.broker.publish;

import io.mq.batch.Record;
import io.mq.core.message.Due;
import io.mq.core.message.topic.DeduplicationId;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A request to publish one message.
 *
 * @param partition the target partition; empty to choose by key, or round-robin if there is no key
 * @param isDeadLetter whether to publish to the topic's dead-letter topic instead, which is created if necessary
 * @param durability the minimum durability required; empty for the strongest available
 */
public record PublishRequest(
        String topic,
        OptionalInt partition,
        Record record,
        boolean isDeadLetter,
        Optional<Durability> durability,
        Due due,
        Optional<DeduplicationId> deduplicationId) {
    public PublishRequest(
            String topic,
            OptionalInt partition,
            Record record,
            boolean isDeadLetter,
            Optional<Durability> durability,
            Due due) {
        this(topic, partition, record, isDeadLetter, durability, due, Optional.empty());
    }

    public PublishRequest(
            String topic, OptionalInt partition, Record record, boolean isDeadLetter, Optional<Durability> durability) {
        this(topic, partition, record, isDeadLetter, durability, Due.NOW);
    }
}
