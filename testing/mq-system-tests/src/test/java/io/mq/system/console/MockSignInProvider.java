package io.mq.system.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mq.system.SingleSignOn;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jose4j.lang.JoseException;

/** An OpenID Connect provider on loopback, which signs in the user zoe without asking. */
final class MockSignInProvider implements AutoCloseable {

    /** The paths of the requests so far. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    volatile String role = "";

    /** If not empty, the description of the error with which sign-ins and renewals are refused. */
    volatile String refusal = "";

    private final HttpServer server;
    private final SingleSignOn tokens;

    MockSignInProvider() throws IOException, JoseException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        tokens = new SingleSignOn(issuer());
        server.createContext("/", exchange -> {
            try (exchange) {
                answer(exchange);
            } catch (JoseException e) {
                throw new IOException(e);
            }
        });
        server.start();
    }

    /** The name makes the provider another site than the node, which is at 127.0.0.1. */
    String host() {
        return "localhost:" + server.getAddress().getPort();
    }

    private String issuer() {
        return "http://" + host();
    }

    Map<String, String> settings() {
        return Map.of("mq.access.jwt.issuer", issuer(), "mq.access.jwt.roles", "shop-dev=viewer");
    }

    private void answer(HttpExchange exchange) throws IOException, JoseException {
        String path = exchange.getRequestURI().getPath();
        requests.add(path);
        switch (path) {
            case "/.well-known/openid-configuration" ->
                send(
                        exchange,
                        200,
                        Map.of(
                                "issuer", issuer(),
                                "subject_types_supported", List.of("public"),
                                "jwks_uri", issuer() + "/keys",
                                "authorization_endpoint", issuer() + "/authorize",
                                "token_endpoint", issuer() + "/token",
                                "end_session_endpoint", issuer() + "/sign-out"));
            case "/keys" -> send(exchange, 200, new Gson().fromJson(tokens.publicKeys(), Map.class));
            case "/authorize" ->
                redirect(
                        exchange,
                        "%s?state=%s&%s"
                                .formatted(
                                        query(exchange).get("redirect_uri"),
                                        query(exchange).get("state"),
                                        refusal.isEmpty()
                                                ? "code=c"
                                                : "error=access_denied&error_description="
                                                        + URLEncoder.encode(refusal, UTF_8)));
            case "/token" -> {
                if (refusal.isEmpty()) {
                    send(
                            exchange,
                            200,
                            Map.of(
                                    "token_type",
                                    "Bearer",
                                    "access_token",
                                    tokens.token("zoe", role),
                                    "expires_in",
                                    1,
                                    "refresh_token",
                                    "r"));
                } else {
                    send(exchange, 400, Map.of("error", "invalid_grant", "error_description", refusal));
                }
            }
            case "/sign-out" -> redirect(exchange, query(exchange).get("post_logout_redirect_uri"));
            default -> exchange.sendResponseHeaders(404, -1);
        }
    }

    private static Map<String, String> query(HttpExchange exchange) {
        return Stream.of(exchange.getRequestURI().getRawQuery().split("&"))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> URLDecoder.decode(pair[1], UTF_8)));
    }

    private static void redirect(HttpExchange exchange, String location) throws IOException {
        exchange.getResponseHeaders().set("Location", location);
        exchange.sendResponseHeaders(302, -1);
    }

    private static void send(HttpExchange exchange, int status, Map<?, ?> json) throws IOException {
        byte[] body = new Gson().toJson(json).getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
