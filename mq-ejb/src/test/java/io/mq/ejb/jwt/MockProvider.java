package io.mq.ejb.jwt;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Serves a file as an identity provider's JWK set, on loopback. */
final class MockProvider implements AutoCloseable {

    private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

    private final Path file;
    private final HttpServer server;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicReference<CompletableFuture<Void>> nextBody = new AtomicReference<>(AT_ONCE);

    MockProvider(Path file) throws IOException {
        this.file = file;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    URI uri() {
        return URI.create(
                "http://127.0.0.1:%d/keys".formatted(server.getAddress().getPort()));
    }

    int requests() {
        return requests.get();
    }

    /** Makes the next response stall after its first byte, until the caller completes the returned future. */
    CompletableFuture<Void> stall() {
        CompletableFuture<Void> resume = new CompletableFuture<>();
        nextBody.set(resume);
        return resume;
    }

    private void answer(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        byte[] body = Files.readAllBytes(file);
        CompletableFuture<Void> resume = nextBody.getAndSet(AT_ONCE);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body, 0, 1);
        exchange.getResponseBody().flush();
        var unused = resume.thenRun(() -> {
            try (exchange) {
                exchange.getResponseBody().write(body, 1, body.length - 1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
