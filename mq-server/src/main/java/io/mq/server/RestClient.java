package io.mq.server;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The options of a command that asks a running node by its REST API, and the asking. To be mixed into the command. */
final class RestClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Longer than the longest operation waits for the nodes. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

    /** All that begin with it say so. */
    private static final int SUCCESS = 2;

    private static final int UNAUTHORIZED = 401;

    /** Hosts that are this machine whatever a name server says. */
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1]");

    /** Of problem+json, which is all that is wanted of it. */
    private static final Pattern DETAIL = Pattern.compile("\"detail\":\"((?:[^\"\\\\]|\\\\.)*)\"");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--url",
            paramLabel = "URL",
            scope = ScopeType.INHERIT,
            description = "A node's REST address, https://… where it has TLS. Default: http://127.0.0.1:8080.")
    private String url = "http://127.0.0.1:8080";

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "The authorities, as PEM, that may vouch for the node. Default: those that Java trusts.")
    private Path authorities;

    @Mixin
    private SignIn signIn;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print JSON instead of a table.")
    private boolean isJsonWanted;

    /**
     * Asks the node and prints its answer, or why there is none.
     *
     * @param path behind {@code /api/v1}
     * @param body JSON, or empty
     * @return the exit status
     */
    int call(String method, String path, String body) throws InterruptedException {
        URI address = address(path);
        Optional<String> authorization = signIn.authorization(command);
        if (authorization.isPresent() && !isPrivate(address)) {
            throw new ParameterException(
                    command.commandLine(), "A password or token is not sent in plain text; give --url=https://…");
        }
        try {
            HttpResponse<String> answer =
                    http(address).send(request(method, address, authorization, body), BodyHandlers.ofString());
            if (answer.statusCode() / 100 == SUCCESS) {
                boolean isLine = answer.body().isEmpty() || answer.body().endsWith("\n");
                System.out.print(isLine ? answer.body() : answer.body() + "\n");
                return 0;
            }
            boolean isStranger = answer.statusCode() == UNAUTHORIZED && authorization.isEmpty();
            return failed(detail(answer) + (isStranger ? "; --user or --token-file says who asks" : ""));
        } catch (ConnectException | HttpTimeoutException e) {
            return failed(url + " does not answer; --url names a node that does");
        } catch (SSLException e) {
            return failed("no TLS with %s: %s; --ca names the authority that vouches for the node"
                    .formatted(url, e.getMessage()));
        } catch (IOException e) {
            // Its message may have bytes of another protocol in it.
            return failed(url + " gives no HTTP answer; --url names the REST address of a node, https://… with TLS");
        }
    }

    private URI address(String path) {
        try {
            URI address = URI.create(url.replaceAll("/+$", "") + "/api/v1" + path);
            if (address.getHost() != null && address.getScheme().matches("(?i)https?")) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            // Is told like an address of another kind.
        }
        throw new ParameterException(
                command.commandLine(), "--url %s is no address such as http://127.0.0.1:8080".formatted(url));
    }

    /** Whether nobody on the way can read what is sent there. */
    static boolean isPrivate(URI address) {
        return address.getScheme().equalsIgnoreCase("https")
                || LOOPBACK.matcher(address.getHost()).matches();
    }

    private HttpClient http(URI address) {
        HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT);
        if (authorities != null) {
            if (!address.getScheme().equalsIgnoreCase("https")) {
                throw new ParameterException(command.commandLine(), "--ca is for TLS; give --url=https://…");
            }
            client.sslContext(TrustedAuthorities.context(command, authorities));
        }
        return client.build();
    }

    private HttpRequest request(String method, URI address, Optional<String> authorization, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(address)
                .timeout(ANSWER_TIMEOUT)
                .header("Accept", isJsonWanted ? "application/json" : "text/plain")
                .header("Content-Type", "application/json")
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        authorization.ifPresent(text -> request.header("Authorization", text));
        return request.build();
    }

    private static String detail(HttpResponse<String> answer) {
        Matcher detail = DETAIL.matcher(answer.body());
        return detail.find()
                ? detail.group(1).replaceAll("\\\\(.)", "$1")
                : "the node answers %d: %s".formatted(answer.statusCode(), answer.body());
    }

    private static int failed(String text) {
        System.err.println("mq: " + text);
        return 1;
    }

    /** A name as a part of a path or a query. */
    String encoded(String text) {
        if (text.isBlank()) {
            throw new ParameterException(command.commandLine(), "A name is empty");
        }
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
