package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The addresses of a node and the settings for connecting to it.
 *
 * @param server the HTTP address, without a trailing slash
 * @param grpc the gRPC address, or empty to use the address that the node advertises
 * @param authorities a PEM file of trusted CA certificates, or empty to use Java's default trust store
 */
public record Target(URI server, Optional<String> grpc, Optional<Path> authorities, Optional<Credentials> credentials) {

    /** Matches host names and addresses that refer to the local machine regardless of DNS. */
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1]");

    private static final int PORT_MAX = 65_535;

    public Target {
        grpc.filter(text -> !text.matches("[^/]+:\\d+")).ifPresent(text -> {
            throw ExitException.usageError(
                    "--grpc %s is not a valid address; expected HOST:PORT, such as 127.0.0.1:50051".formatted(text));
        });
        if (credentials.isPresent() && !isPrivate(server)) {
            throw ExitException.usageError("passwords and tokens are not sent in plain text; use --server=https://…");
        }
        if (credentials.orElse(null) instanceof SavedLogin login
                && !login.server().equals(server)) {
            throw ExitException.usageError("the sign-in of context '%s' is only for %s; run 'mq login --server %s'"
                    .formatted(login.context(), login.server(), server));
        }
        if (authorities.isPresent() && !hasTls(server)) {
            throw ExitException.usageError("--ca requires TLS; use --server=https://…");
        }
    }

    Target with(Optional<Credentials> other) {
        return new Target(server, grpc, authorities, other);
    }

    Optional<SavedLogin> login() {
        return credentials.filter(SavedLogin.class::isInstance).map(SavedLogin.class::cast);
    }

    /** Parses a URL, {@code host:port}, or a plain host name, which gets the default port 8080. */
    static URI address(String text) {
        if (text.contains("@")) {
            throw ExitException.usageError(
                    "the server address must not contain credentials; use --user and MQ_PASSWORD");
        }
        String url = text.contains("://") ? text : "http://" + text + (text.matches("[^:/]+|\\[.*]") ? ":8080" : "");
        try {
            URI address = new URI(url.replaceAll("/+$", ""));
            if (address.getHost() != null && url.matches("(?i)https?://.*") && address.getPort() <= PORT_MAX) {
                return address;
            }
        } catch (URISyntaxException e) {
            // Reported below, like any other invalid address.
        }
        throw ExitException.usageError("'%s' is not a valid address, such as http://127.0.0.1:8080".formatted(text));
    }

    /** Returns whether traffic to the address is safe from eavesdropping, because it uses TLS or loopback. */
    static boolean isPrivate(URI address) {
        return hasTls(address) || LOOPBACK.matcher(address.getHost()).matches();
    }

    static boolean hasTls(URI address) {
        return address.getScheme().equalsIgnoreCase("https");
    }
}
