package io.mq.core.error;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An HTTP client that does not keep an undeployed application in memory.
 *
 * <p>The JDK holds a client's internals, which refer to mq's classes, until the client is unreachable. If a static field
 * of a library still leads to the client, that never happens. So closing also drops the only reference to it.
 */
public final class ClosableHttpClient implements AutoCloseable {

    private final AtomicReference<HttpClient> client;

    public ClosableHttpClient(HttpClient.Builder builder) {
        this.client = new AtomicReference<>(builder.build());
    }

    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request, BodyHandler<T> body) {
        HttpClient open = client.get();
        return open == null
                ? CompletableFuture.failedFuture(new IOException("the node is stopping"))
                : open.sendAsync(request, body);
    }

    /** Closes the connections and ends the client's thread, without waiting for requests. */
    @Override
    public void close() {
        HttpClient open = client.getAndSet(null);
        if (open != null) {
            open.shutdownNow();
        }
    }
}
