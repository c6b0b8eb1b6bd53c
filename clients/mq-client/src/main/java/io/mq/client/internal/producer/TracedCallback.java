package io.mq.client.internal.producer;

import io.mq.client.MqException;
import io.mq.client.Published;
import io.mq.client.SendCallback;
import io.mq.client.internal.tracing.SendSpan;

/**
 * Ends a message's span, and then calls the application's callback.
 *
 * @param traceHeaders the number of headers that tracing appended to the message
 */
public record TracedCallback(SendCallback callback, SendSpan span, int traceHeaders) implements SendCallback {

    @Override
    public void completed(Published published, MqException failure) {
        try {
            if (failure == null) {
                span.stored(published.partition(), published.offset());
            } else {
                span.failed(failure);
            }
        } finally {
            // The application must get its result even if a span processor throws.
            span.runInSenderContext(() -> callback.completed(published, failure));
        }
    }
}
