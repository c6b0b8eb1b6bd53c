package io.mq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Base class with a mock node that records the CLI's requests. The system tests cover a real node's responses. */
public abstract class WithRecordingNode {

    protected final List<String> requests = new CopyOnWriteArrayList<>();
    protected final List<String> authorizationHeaders = new CopyOnWriteArrayList<>();
    protected volatile int status = 200;
    protected volatile UnaryOperator<String> responder = request -> "{}";
    protected String url;
    protected TestShell mq;
    private HttpServer node;

    /** False imitates a node of 0.6.0. */
    protected volatile boolean acceptsVersion = true;

    @BeforeEach
    protected void startNode(@TempDir Path home) throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", this::respond);
        node.start();
        url = "http://127.0.0.1:" + node.getAddress().getPort();
        mq = TestShell.in(home, url);
    }

    protected void respond(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String request = (exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body).strip();
        requests.add(request);
        authorizationHeaders.addAll(exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
        if (acceptsVersion) {
            exchange.getResponseHeaders().set("mq-client-version", "accepted");
        }
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(responder.apply(request).getBytes(UTF_8));
        exchange.close();
    }

    @AfterEach
    protected void stopNode() {
        node.stop(0);
    }
}
