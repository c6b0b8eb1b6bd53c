package io.mq.client.internal.tracing;

import io.mq.batch.Record;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;

/** A send span. Its context goes into the message's headers, unless the application has set {@code traceparent}. */
final class OpenTelemetrySendSpan implements SendSpan {

    private final Context sender = Context.current();
    private final Span span;

    OpenTelemetrySendSpan(Tracer tracer, String operation, String topic, Record record) {
        SpanBuilder builder = Conventions.span(tracer, "send", operation, topic).setParent(sender);
        if (TraceHeaders.hasContext(record)) {
            SpanContext creation = TraceHeaders.read(record::lastHeaderValue);
            if (creation.isValid()) {
                builder.addLink(creation);
            }
        } else {
            builder.setSpanKind(SpanKind.PRODUCER);
        }
        span = builder.startSpan();
    }

    @Override
    public Record addContextTo(Record record) {
        return TraceHeaders.append(record, span);
    }

    @Override
    public void contextDropped() {
        span.setAttribute("messaging.mq.message.context_dropped", true);
    }

    @Override
    public void stored(int partition, long offset) {
        if (span.isRecording() && partition >= 0) {
            span.setAttribute(Conventions.PARTITION, Integer.toString(partition));
            if (offset >= 0) {
                span.setAttribute(Conventions.MESSAGE_ID, Conventions.messageId(partition, offset));
            }
        }
        span.end();
    }

    @Override
    public void failed(Throwable failure) {
        Conventions.recordOutcome(span, failure);
        span.end();
    }

    @Override
    public void runInSenderContext(Runnable task) {
        sender.wrap(task).run();
    }
}
