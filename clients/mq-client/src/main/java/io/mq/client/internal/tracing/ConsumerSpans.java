package io.mq.client.internal.tracing;

import io.mq.client.ConsumedBatch;
import io.mq.client.ConsumedMessage;
import io.mq.client.ConsumerConfig;
import io.mq.client.MessageListener;
import io.mq.client.MqException;
import io.mq.client.TopicPartition;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Creates the spans of a consumer's polls, listener calls and commits. */
record ConsumerSpans(Tracer tracer, ConsumerConfig config) {

    /** How many of a poll's messages are decoded for links. By default, the SDK discards any further links. */
    private static final int LINKED_MESSAGES_MAX = 128;

    /** Creates the span after the poll, because old API versions cannot add links to a span that has started. */
    List<ConsumedBatch> poll(Supplier<List<ConsumedBatch>> poll) {
        Instant start = Instant.now();
        List<ConsumedBatch> batches;
        try {
            batches = poll.get();
        } catch (MqException e) {
            recordPoll(start, config.topics().stream(), List.of(), e);
            throw e;
        }
        if (!batches.isEmpty()) {
            recordPoll(start, batches.stream().map(batch -> batch.partition().topic()), batches, null);
        }
        return batches;
    }

    private void recordPoll(Instant start, Stream<String> topics, List<ConsumedBatch> batches, MqException failure) {
        long count = batches.stream().mapToLong(ConsumedBatch::count).sum();
        SpanBuilder builder = Conventions.span(tracer, "receive", "poll", onlyTopic(topics))
                .setStartTimestamp(start)
                .setAttribute("messaging.batch.message_count", count);
        addLinks(builder, batches);
        Span span = start(builder);
        Conventions.recordOutcome(span, failure);
        span.end(Instant.now());
    }

    private static void addLinks(SpanBuilder span, List<ConsumedBatch> batches) {
        int left = LINKED_MESSAGES_MAX;
        for (ConsumedBatch batch : batches) {
            for (ConsumedMessage message : batch) {
                SpanContext creation = TraceHeaders.read(message);
                if (creation.isValid()) {
                    String id = Conventions.messageId(message.partition(), message.offset());
                    span.addLink(
                            creation, Attributes.of(Conventions.TOPIC, message.topic(), Conventions.MESSAGE_ID, id));
                }
                if (--left == 0) {
                    return;
                }
            }
        }
    }

    void process(ConsumedMessage message, MessageListener listener) throws Exception {
        SpanBuilder builder = Conventions.process(tracer, message.topic(), TraceHeaders.read(message));
        Span span = start(Conventions.withMessage(builder, message.partition(), message.offset()));
        try (Scope _ = Context.root().with(span).makeCurrent()) {
            listener.onMessage(message);
        } catch (Throwable e) {
            Conventions.recordOutcome(span, e);
            throw e;
        } finally {
            span.end();
        }
    }

    void commit(Set<TopicPartition> partitions, CompletableFuture<Void> outcome) {
        String topic = onlyTopic(partitions.stream().map(TopicPartition::topic));
        Span span = start(Conventions.span(tracer, "settle", "commit", topic));
        CompletableFuture<Void> _ = outcome.whenComplete((done, failure) -> {
            Conventions.recordOutcome(span, failure);
            span.end();
        });
    }

    private Span start(SpanBuilder span) {
        config.group().ifPresent(group -> span.setAttribute(Conventions.GROUP, group));
        return span.startSpan();
    }

    /** Returns null if the topics differ. */
    private static String onlyTopic(Stream<String> topics) {
        List<String> distinct = topics.distinct().toList();
        return distinct.size() == 1 ? distinct.get(0) : null;
    }
}
