package io.mq.client.internal.tracing;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.client.ConsumedMessage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads and writes the W3C Trace Context headers of a message. */
final class TraceHeaders {

    private static final String TRACEPARENT = "traceparent";
    private static final W3CTraceContextPropagator W3C = W3CTraceContextPropagator.getInstance();

    private static final TextMapGetter<UnaryOperator<String>> GETTER = new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(UnaryOperator<String> headers) {
            return W3C.fields();
        }

        @Override
        public String get(UnaryOperator<String> headers, String name) {
            return headers.apply(name);
        }
    };

    private TraceHeaders() {}

    /**
     * Returns a message's trace context, which is invalid if the headers are missing or malformed.
     *
     * @param headers returns the value for a header name, or null
     */
    static SpanContext read(UnaryOperator<String> headers) {
        try {
            return Span.fromContext(W3C.extract(Context.root(), headers, GETTER))
                    .getSpanContext();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // The API's parser throws on some characters, such as U+FFFF. The message must still be delivered.
            return SpanContext.getInvalid();
        }
    }

    /** If a name occurs twice, the last value counts, as it does for queue workers and the console. */
    static SpanContext read(ConsumedMessage message) {
        return read(name -> {
            String value = null;
            for (Header header : message.headers()) {
                if (header.isText() && header.name().equals(name)) {
                    value = header.value();
                }
            }
            return value;
        });
    }

    static boolean hasContext(Record record) {
        return record.lastHeaderValue(TRACEPARENT) != null;
    }

    /** Appends the span's context to the record's headers. The application's own headers are never replaced. */
    static Record append(Record record, Span span) {
        if (hasContext(record)) {
            return record;
        }
        List<Header> headers = new ArrayList<>(record.headers());
        W3C.inject(Context.root().with(span), headers, (target, name, value) -> {
            if (record.lastHeaderValue(name) == null) {
                target.add(new Header(name, value));
            }
        });
        return record.withHeaders(headers);
    }
}
