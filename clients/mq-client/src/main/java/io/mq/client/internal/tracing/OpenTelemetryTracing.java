package io.mq.client.internal.tracing;

import io.mq.batch.Record;
import io.mq.client.ConsumedBatch;
import io.mq.client.ConsumerConfig;
import io.mq.client.LeasedMessage;
import io.mq.client.MessageListener;
import io.mq.client.QueueListener;
import io.mq.client.TopicPartition;
import io.mq.client.WorkerConfig;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.TracerProvider;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the tracer, and traces operations as soon as there is one. Thread-safe. */
final class OpenTelemetryTracing implements Tracing {

    private static final String INSTRUMENTATION_SCOPE = "io.mq.client";

    /** Null until an instance is known, and if that instance is the no-op one. */
    private volatile Tracer tracer;

    private volatile boolean hasInstance;

    private OpenTelemetryTracing() {}

    static Tracing ofGlobal() {
        return GlobalInstance.isAvailable() ? ofInstance(GlobalOpenTelemetry.get()) : new OpenTelemetryTracing();
    }

    static Tracing ofInstance(Object openTelemetry) {
        OpenTelemetryTracing tracing = new OpenTelemetryTracing();
        tracing.use((OpenTelemetry) openTelemetry);
        return tracing.isOn() ? tracing : OFF;
    }

    private void use(OpenTelemetry instance) {
        TracerProvider provider = instance.getTracerProvider();
        tracer = provider.equals(TracerProvider.noop()) ? null : provider.get(INSTRUMENTATION_SCOPE);
        hasInstance = true;
    }

    private boolean isOn() {
        if (!hasInstance && GlobalInstance.isSetByApplication()) {
            use(GlobalOpenTelemetry.get());
        }
        return tracer != null;
    }

    @Override
    public SendSpan startSend(String operation, String topic, Record record) {
        return isOn() ? new OpenTelemetrySendSpan(tracer, operation, topic, record) : null;
    }

    @Override
    public List<ConsumedBatch> poll(ConsumerConfig config, Supplier<List<ConsumedBatch>> poll) {
        return isOn() ? new ConsumerSpans(tracer, config).poll(poll) : poll.get();
    }

    @Override
    public void received(String group, LeasedMessage message) {
        if (isOn()) {
            WorkerSpans.received(tracer, group, message);
        }
    }

    @Override
    public void transaction(String operation, Runnable call) {
        Span span = isOn() ? Conventions.span(tracer, "settle", operation, null).startSpan() : Span.getInvalid();
        try {
            call.run();
        } catch (RuntimeException e) {
            Conventions.recordOutcome(span, e);
            throw e;
        } finally {
            span.end();
        }
    }

    @Override
    public void commit(ConsumerConfig config, Set<TopicPartition> partitions, CompletableFuture<Void> outcome) {
        if (isOn() && !partitions.isEmpty()) {
            new ConsumerSpans(tracer, config).commit(partitions, outcome);
        }
    }

    @Override
    public MessageListener wrap(ConsumerConfig config, MessageListener listener) {
        return message -> {
            if (isOn()) {
                new ConsumerSpans(tracer, config).process(message, listener);
            } else {
                listener.onMessage(message);
            }
        };
    }

    @Override
    public WorkerListeners wrap(WorkerConfig config, QueueListener listener) {
        WorkerSpans spans = new WorkerSpans(config);
        QueueListener traced = message -> {
            if (isOn()) {
                spans.process(tracer, message, listener);
            } else {
                listener.onMessage(message);
            }
        };
        return new WorkerListeners(traced, spans::settled);
    }
}
