package io.mq.ejb.jwt;

import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.mq.core.error.ClosableHttpClient;
import io.mq.core.error.Failures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;

/**
 * Calls the identity provider, with a deadline and a size limit for the whole response, and follows no redirects. The
 * clients of the Nimbus libraries block and have only a timeout per read, so a slowly arriving response could hold a
 * thread indefinitely.
 */
final class ProviderHttp implements ResourceRetriever {

    /** The size limit of a response, about a hundred times the usual size. */
    private static final int BYTES_MAX = 1 << 20;

    private final ClosableHttpClient http;
    private final Duration timeout;

    /** @param trust empty for the JVM's truststore */
    ProviderHttp(Optional<SSLContext> trust, Duration timeout) {
        // In HTTP/1.1, cancelling a request closes the connection. A dead HTTP/2 connection would be reused for every
        // later request.
        HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        trust.ifPresent(client::sslContext);
        this.http = new ClosableHttpClient(client);
        this.timeout = timeout;
    }

    Duration timeout() {
        return timeout;
    }

    void close() {
        http.close();
    }

    /** Loads a file or a URL, and blocks meanwhile. */
    @Override
    public Resource retrieveResource(URL url) throws IOException {
        if (url.getProtocol().equals("file")) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            try (InputStream in = url.openStream()) {
                append(content, in.readNBytes(BYTES_MAX + 1));
            }
            return new Resource(content.toString(StandardCharsets.UTF_8), null);
        }
        try {
            HTTPResponse response =
                    send(HttpRequest.newBuilder(URI.create(url.toString()))).get();
            if (response.getStatusCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("HTTP status " + response.getStatusCode());
            }
            return new Resource(response.getBody(), null);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    /** Returns a future that fails with an {@link IOException} if no complete response arrives. */
    CompletableFuture<HTTPResponse> post(HTTPRequest form) {
        HttpRequest.Builder request = HttpRequest.newBuilder(form.getURI())
                .header("Accept", "application/json")
                .POST(BodyPublishers.ofString(form.getBody()));
        form.getHeaderMap().forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        return send(request);
    }

    private CompletableFuture<HTTPResponse> send(HttpRequest.Builder request) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> exchange = http.sendAsync(
                request.build(),
                BodyHandlers.ofByteArrayConsumer(chunk -> chunk.ifPresent(bytes -> append(content, bytes))));
        return exchange.copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> {
                    exchange.cancel(true);
                    return CompletableFuture.failedFuture(new IOException(describe(Failures.cause(failure)), failure));
                })
                .thenApply(head -> {
                    HTTPResponse response = new HTTPResponse(head.statusCode());
                    head.headers()
                            .firstValue("Content-Type")
                            .ifPresent(type -> response.setHeader("Content-Type", type));
                    response.setBody(content.toString(StandardCharsets.UTF_8));
                    return response;
                });
    }

    private String describe(Throwable failure) {
        if (failure instanceof TimeoutException) {
            return "no complete response within %d ms".formatted(timeout.toMillis());
        }
        return failure instanceof SSLHandshakeException
                ? failure.getMessage() + "; a private CA belongs in mq.access.jwt.authority"
                : failure.toString();
    }

    private static void append(ByteArrayOutputStream content, byte[] bytes) {
        if (content.size() + bytes.length > BYTES_MAX) {
            throw new IllegalStateException("the response has more than %d bytes".formatted(BYTES_MAX));
        }
        content.writeBytes(bytes);
    }
}
