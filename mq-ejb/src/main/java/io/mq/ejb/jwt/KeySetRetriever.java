package io.mq.ejb.jwt;

import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import io.mq.core.error.ClosableHttpClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Loads a JWK set from a file or over HTTP, with a deadline for the whole response. The retriever of the Nimbus library
 * has only a timeout per read, so a slowly arriving response could block it indefinitely.
 */
final class KeySetRetriever implements ResourceRetriever {

    /** The size limit of a key set, about a hundred times the usual size. */
    private static final int BYTES_MAX = 1 << 20;

    /**
     * Uses HTTP/1.1, where cancelling a request closes the connection. A dead HTTP/2 connection would be reused for
     * every later request.
     */
    private final ClosableHttpClient http =
            new ClosableHttpClient(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1));

    private final Duration timeout;

    KeySetRetriever(Duration timeout) {
        this.timeout = timeout;
    }

    void close() {
        http.close();
    }

    @Override
    public Resource retrieveResource(URL url) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        if (url.getProtocol().equals("file")) {
            try (InputStream in = url.openStream()) {
                append(content, in.readNBytes(BYTES_MAX + 1));
            }
        } else {
            fetch(URI.create(url.toString()), content);
        }
        return new Resource(content.toString(StandardCharsets.UTF_8), null);
    }

    private void fetch(URI uri, ByteArrayOutputStream content) throws IOException {
        CompletableFuture<HttpResponse<Void>> exchange = http.sendAsync(
                HttpRequest.newBuilder(uri).build(),
                BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(bytes -> append(content, bytes))));
        try {
            int status = exchange.get(timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode();
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException("HTTP status " + status);
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no complete response within %d ms".formatted(timeout.toMillis()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        } finally {
            exchange.cancel(true);
        }
    }

    private static void append(ByteArrayOutputStream content, byte[] bytes) {
        if (content.size() + bytes.length > BYTES_MAX) {
            throw new IllegalStateException("the JWK set has more than %d bytes".formatted(BYTES_MAX));
        }
        content.writeBytes(bytes);
    }
}
