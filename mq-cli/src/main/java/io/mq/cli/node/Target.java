package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A node, and how to come in there.
 *
 * @param server its HTTP address, without a slash at the end
 * @param grpc its gRPC address; empty for the one that it tells
 * @param authorities PEM: who may vouch for it; empty for those that Java trusts
 */
public record Target(URI server, Optional<String> grpc, Optional<Path> authorities, Optional<Credentials> credentials) {

    /** Hosts that are this machine whatever a name server says. */
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1]");

    private static final int PORT_MAX = 65_535;

    public Target {
        grpc.filter(text -> !text.matches("[^/]+:\\d+")).ifPresent(text -> {
            throw ExitException.wrongCall("--grpc %s is no address such as 127.0.0.1:50051".formatted(text));
        });
        if (credentials.isPresent() && !isPrivate(server)) {
            throw ExitException.wrongCall("A password or token is not sent in plain text; give --server=https://…");
        }
        if (authorities.isPresent() && !hasTls(server)) {
            throw ExitException.wrongCall("--ca is for TLS; give --server=https://…");
        }
    }

    /** Takes a URL, {@code host:port}, or a host alone, which then has a node's usual port. */
    static URI address(String text) {
        if (text.contains("@")) {
            throw ExitException.wrongCall("The node's address has a user in it; give --user, and MQ_PASSWORD");
        }
        String url = text.contains("://") ? text : "http://" + text + (text.matches("[^:/]+|\\[.*]") ? ":8080" : "");
        try {
            URI address = new URI(url.replaceAll("/+$", ""));
            if (address.getHost() != null && url.matches("(?i)https?://.*") && address.getPort() <= PORT_MAX) {
                return address;
            }
        } catch (URISyntaxException e) {
            // It is told like an address of another kind.
        }
        throw ExitException.wrongCall("'%s' is no address such as http://127.0.0.1:8080".formatted(text));
    }

    /** Whether nobody on the way can read what is sent there. */
    static boolean isPrivate(URI address) {
        return hasTls(address) || LOOPBACK.matcher(address.getHost()).matches();
    }

    static boolean hasTls(URI address) {
        return address.getScheme().equalsIgnoreCase("https");
    }
}
