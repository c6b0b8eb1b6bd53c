package io.mq.web.forward;

import io.mq.web.response.BodySource;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The body of the leader's response, read only as fast as this node's client consumes it.
 *
 * <p>Thread-safe.
 */
final class ForwardedBody implements BodySubscriber<BodySource>, BodySource {

    /**
     * The estimated memory for relaying one response. It covers the buffers of the connection to the leader, and the
     * state of the client's request.
     */
    static final int HELD_BYTES = 128 << 10;

    /**
     * The timeout for the next piece of the body. It must exceed the longest legitimate pause, which occurs when an
     * export on the leader waits for its next page of messages.
     */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(70);

    private final long length;
    private final CompletableFuture<BodySource> subscribed = new CompletableFuture<>();
    private volatile Subscription subscription;

    /**
     * The future for the next piece of the body, or the final result once the body has ended. Guarded by {@code this}.
     */
    private CompletableFuture<ByteBuffer> piece = new CompletableFuture<>();

    ForwardedBody(long length) {
        this.length = length;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public CompletableFuture<ByteBuffer> next() {
        CompletableFuture<ByteBuffer> pending = piece();
        subscription.request(1);
        return pending.orTimeout(READ_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private synchronized CompletableFuture<ByteBuffer> piece() {
        return piece;
    }

    @Override
    public void close() {
        // Cancel only if the leader's response was not read completely. Cancelling closes the connection to the leader,
        // which could otherwise be reused.
        if (piece().state() != Future.State.SUCCESS) {
            subscription.cancel();
        }
    }

    @Override
    public CompletionStage<BodySource> getBody() {
        return subscribed;
    }

    @Override
    public void onSubscribe(Subscription subscription) {
        this.subscription = subscription;
        subscribed.complete(this);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        ByteBuffer bytes = ByteBuffer.allocate(
                buffers.stream().mapToInt(ByteBuffer::remaining).sum());
        buffers.forEach(bytes::put);
        CompletableFuture<ByteBuffer> pending;
        synchronized (this) {
            pending = piece;
            piece = new CompletableFuture<>();
        }
        pending.complete(bytes.flip());
    }

    @Override
    public void onError(Throwable failure) {
        subscribed.completeExceptionally(failure);
        piece().completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        piece().complete(null);
    }
}
