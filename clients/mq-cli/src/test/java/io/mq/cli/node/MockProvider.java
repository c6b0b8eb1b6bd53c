package io.mq.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.mq.cli.shell.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/** A provider whose tokens are {@code access-N} and {@code refresh-N}. It accepts only the newest refresh token. */
final class MockProvider implements AutoCloseable {

    /** The path and body of each POST. */
    final List<String> posts = new CopyOnWriteArrayList<>();

    /** The next answers to requests for tokens or revocations: an OAuth error, or a status such as "503". */
    final Queue<String> errors = new ConcurrentLinkedQueue<>();

    final String issuer;

    /** Modifies each successful response. */
    volatile UnaryOperator<Json> editor = response -> response;

    volatile List<String> scopes = List.of("openid");

    private final HttpServer server;
    private int issued;

    MockProvider() throws IOException {
        this(HttpServer.create(), "http");
    }

    private MockProvider(HttpServer server, String scheme) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        issuer = scheme + "://127.0.0.1:" + server.getAddress().getPort();
        server.start();
    }

    static MockProvider withTls(SSLContext tls) throws IOException {
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return new MockProvider(server, "https");
    }

    Json offer() {
        return Json.of("issuer", issuer).with("clientId", "mq").with("scopes", scopes);
    }

    private synchronized void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        if (!form.isEmpty()) {
            posts.add(path + " " + form);
        }
        String error = path.matches("/token|/revoke") ? errors.poll() : null;
        if (form.contains("refresh_token=") && !form.contains("refresh-" + issued)) {
            error = "invalid_grant";
        }
        Json body = error != null ? Json.of("error", error) : editor.apply(success(path));
        exchange.sendResponseHeaders(error == null ? 200 : error.matches("\\d+") ? Integer.parseInt(error) : 400, 0);
        exchange.getResponseBody().write(body.toString().getBytes(UTF_8));
        exchange.close();
    }

    private Json success(String path) {
        return switch (path) {
            case "/device" ->
                Json.of("device_code", "device")
                        .with("user_code", "ABCD-EFGH")
                        .with("verification_uri", issuer + "/confirm")
                        .with("expires_in", 600)
                        .with("interval", 0);
            case "/token" ->
                Json.of("access_token", "access-" + ++issued)
                        .with("refresh_token", "refresh-" + issued)
                        .with("token_type", "Bearer")
                        .with("expires_in", 3600);
            case "/revoke" -> Json.empty();
            default ->
                Json.of("issuer", issuer)
                        .with("device_authorization_endpoint", issuer + "/device")
                        .with("token_endpoint", issuer + "/token")
                        .with("revocation_endpoint", issuer + "/revoke")
                        .with("code_challenge_methods_supported", List.of("S256"));
        };
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
