package io.mq.client.internal.tracing;

import io.mq.client.MqException;
import io.mq.client.SettleException;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;

/** Span names and attributes according to the OpenTelemetry semantic conventions for messaging, version 1.44. */
final class Conventions {

    static final AttributeKey<String> TOPIC = AttributeKey.stringKey("messaging.destination.name");
    static final AttributeKey<String> PARTITION = AttributeKey.stringKey("messaging.destination.partition.id");
    static final AttributeKey<String> GROUP = AttributeKey.stringKey("messaging.consumer.group.name");
    static final AttributeKey<String> MESSAGE_ID = AttributeKey.stringKey("messaging.message.id");

    private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("messaging.system");
    private static final AttributeKey<String> OPERATION_NAME = AttributeKey.stringKey("messaging.operation.name");
    private static final AttributeKey<String> OPERATION_TYPE = AttributeKey.stringKey("messaging.operation.type");
    private static final AttributeKey<String> ERROR_TYPE = AttributeKey.stringKey("error.type");

    private Conventions() {}

    /**
     * Prepares a span of kind {@code CLIENT}.
     *
     * @param topic null if the operation covers several topics
     */
    static SpanBuilder span(Tracer tracer, String type, String operation, String topic) {
        SpanBuilder span = topic == null
                ? tracer.spanBuilder(operation)
                : tracer.spanBuilder(operation + " " + topic).setAttribute(TOPIC, topic);
        return span.setSpanKind(SpanKind.CLIENT)
                .setAttribute(SYSTEM, "mq")
                .setAttribute(OPERATION_TYPE, type)
                .setAttribute(OPERATION_NAME, operation);
    }

    /**
     * Prepares the span of a listener call, as a child of the span in the message's headers. The thread's current context
     * is ignored, because an executor may have copied it from whichever operation happened to wake the listener.
     */
    static SpanBuilder process(Tracer tracer, String topic, SpanContext creation) {
        SpanBuilder span = span(tracer, "process", "process", topic).setSpanKind(SpanKind.CONSUMER);
        return creation.isValid()
                ? span.setParent(Context.root().with(Span.wrap(creation))).addLink(creation)
                : span.setNoParent();
    }

    /** Identifies a message in the same way as the console and the command line. */
    static String messageId(int partition, long offset) {
        return partition + ":" + offset;
    }

    static SpanBuilder withMessage(SpanBuilder span, int partition, long offset) {
        return span.setAttribute(PARTITION, Integer.toString(partition))
                .setAttribute(MESSAGE_ID, messageId(partition, offset));
    }

    /** Marks the span as failed, unless {@code failure} is null. */
    static void recordOutcome(Span span, Throwable failure) {
        if (failure != null) {
            span.setAttribute(ERROR_TYPE, errorType(failure));
            span.setStatus(StatusCode.ERROR, failure.getMessage() == null ? "" : failure.getMessage());
        }
    }

    private static String errorType(Throwable failure) {
        if (failure instanceof MqException known) {
            return known.reason().isEmpty() ? known.code().name() : known.reason();
        }
        return failure instanceof SettleException settle
                ? settle.settlement().getAction().name()
                : failure.getClass().getName();
    }
}
