package io.mq.core.session;

import io.mq.batch.RecordBatch;
import io.mq.core.access.Operation;
import io.mq.core.access.Resource.Kind;
import io.mq.core.broker.Broker;
import io.mq.core.broker.publish.BatchPublisher.Start;
import io.mq.core.broker.publish.BulkPublish;
import io.mq.core.broker.publish.Durability;
import io.mq.core.broker.publish.ProducerOpenRequest;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.message.Due;
import io.mq.core.message.Names;
import io.mq.core.message.topic.DeduplicationId;
import io.mq.core.message.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The part of a {@link Session} that publishes messages, and counts them against the caller's quota. */
public final class PublishSession {

    private final Session session;
    private final Broker broker;
    private final Authorizer authorizer;

    PublishSession(Session session, Broker broker) {
        this.session = session;
        this.broker = broker;
        this.authorizer = session.authorizer();
    }

    public CompletableFuture<Published> publish(PublishRequest request) {
        if (request.isDeadLetter()) {
            requireDeadLetters(request.topic());
        } else {
            authorizer.require(Operation.PUBLISH, Kind.TOPIC, request.topic());
        }
        session.requirePublishQuota();
        session.published(
                request.isDeadLetter() ? request.topic() + Names.DEAD_LETTER_SUFFIX : request.topic(),
                1,
                request.record().sizeInBytes());
        return broker.publisher().publish(request);
    }

    /** Publishes the messages that {@code source} adds, unless it throws. It runs on the executor, possibly twice. */
    public CompletableFuture<List<BulkPublish.Stored>> publishAll(
            String topic,
            Consumer<BulkPublish> source,
            Optional<Durability> durability,
            Due due,
            Optional<DeduplicationId> id,
            Executor executor) {
        authorizer.require(Operation.PUBLISH, Kind.TOPIC, topic);
        session.requirePublishQuota();
        return broker.publisher().collect(topic, id, source, executor).thenCompose(messages -> {
            session.published(topic, messages.count(), messages.sizeInBytes());
            return messages.submit(durability, due, executor);
        });
    }

    /**
     * Checks that the caller may publish to {@code <topic>.dlq}. The permission to consume {@code topic} is enough,
     * unless a deny rule forbids publishing to the dead-letter topic.
     */
    private void requireDeadLetters(String topic) {
        String deadLetters = topic + Names.DEAD_LETTER_SUFFIX;
        if (!authorizer.allows(Operation.CONSUME, Kind.TOPIC, topic)
                || authorizer.isDenied(Operation.PUBLISH, Kind.TOPIC, deadLetters)) {
            authorizer.require(Operation.PUBLISH, Kind.TOPIC, deadLetters);
        }
    }

    public CompletableFuture<Start> startProducer(ProducerOpenRequest opening) {
        authorizer.require(Operation.PUBLISH, Kind.TOPIC, opening.topic());
        return broker.batchPublisher().start(opening);
    }

    /** Returns the partition count of a topic, or 0 if it is gone. Pass only a topic whose producer has started. */
    public int partitionsOf(String topic) {
        return broker.topics().find(topic).map(Topic::partitions).orElse(0);
    }

    /** Returns the size of the largest batch that the broker accepts, in bytes. */
    public int batchBytesMax() {
        return broker.batchPublisher().batchBytesMax();
    }

    /**
     * Publishes a batch and counts it against the publish quota. This method does not enforce the quota; callers do
     * that with {@link Session#requirePublishQuota} or {@link Session#publishPauseNanos}.
     */
    public CompletableFuture<Published> publishBatch(
            String topic,
            OptionalInt partition,
            RecordBatch batch,
            Optional<Durability> durability,
            Due due,
            Optional<DeduplicationId> id) {
        authorizer.require(Operation.PUBLISH, Kind.TOPIC, topic);
        session.published(topic, batch.count(), batch.sizeInBytes());
        return broker.batchPublisher().publish(topic, partition, batch, durability, due, id);
    }

    public CompletableFuture<Published> publishBatch(
            String topic, OptionalInt partition, RecordBatch batch, Optional<Durability> durability) {
        return publishBatch(topic, partition, batch, durability, Due.NOW, Optional.empty());
    }
}
