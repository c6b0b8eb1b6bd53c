package io.mq.ejb.jwt;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** An identity provider on loopback. It serves a file as its JWK set, and given answers at other paths. */
final class MockProvider implements AutoCloseable {

    private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

    private record Answer(int status, String json) {}

    private final Map<String, Answer> answers = new ConcurrentHashMap<>();
    private final Map<String, String> bodies = new ConcurrentHashMap<>();
    private final Path file;
    private final HttpServer server;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicReference<CompletableFuture<Void>> nextBody = new AtomicReference<>(AT_ONCE);
    private volatile CompletableFuture<Void> allBodies = AT_ONCE;

    MockProvider(Path file) throws IOException {
        this.file = file;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    URI uri() {
        return URI.create(issuer() + "/keys");
    }

    String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** @param json may have single quotes, and {@code ISSUER} for {@link #issuer} */
    void answer(String path, int status, String json) {
        answers.put(path, new Answer(status, json.replace('\'', '"').replace("ISSUER", issuer())));
    }

    /** Returns the body of the last request for a path, or null. */
    String received(String path) {
        return bodies.get(path);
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

    /** Like {@link #stall}, for all further responses. */
    CompletableFuture<Void> stallAll() {
        allBodies = new CompletableFuture<>();
        return allBodies;
    }

    private void serve(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        String path = exchange.getRequestURI().getPath();
        bodies.put(path, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        Answer given = answers.get(path);
        byte[] body = given == null ? Files.readAllBytes(file) : given.json().getBytes(StandardCharsets.UTF_8);
        CompletableFuture<Void> resume = CompletableFuture.allOf(nextBody.getAndSet(AT_ONCE), allBodies);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(given == null ? 200 : given.status(), body.length);
        exchange.getResponseBody().write(body, 0, 1);
        exchange.getResponseBody().flush();
        var _ = resume.thenRun(() -> {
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
