package io.mq.web.filter;

import io.mq.core.access.SignIn;
import io.mq.core.config.AccessSettings;
import io.mq.core.config.ClusterSettings;
import io.mq.core.config.Configuration;
import io.mq.core.config.HostNames;
import io.mq.core.config.KafkaSettings;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.RequestOrigin;
import io.mq.core.config.TrustedProxies;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.error.StartupReport;
import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.NodeTls;
import io.mq.web.request.Field;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Limits who can use a node that does not require sign-in.
 *
 * <ul>
 * <li>A web site can point its own name at the node (DNS rebinding), and the browser then treats the node as part of
 * that site. So the node serves only names that no stranger can control.
 * <li>A stock server listens on all interfaces, which the operator did not choose for mq. So only loopback clients are
 * served there, until sign-in is configured or turned off.
 * </ul>
 *
 * <p>Thread-safe.
 */
@Dependent
public final class AnonymousAccess {

    private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private final boolean isPossible;
    private final boolean isLoopbackOnly;
    private final TrustedProxies proxies;
    private final HostNames names;
    private final NodeTls tls;

    @Inject
    public AnonymousAccess(Configuration configuration, NodeTls tls) {
        this(configuration, tls, !StartupReport.hasLauncher());
    }

    public AnonymousAccess(Configuration configuration, NodeTls tls, boolean isStockServer) {
        this.isPossible = configuration.get(AccessSettings.SIGN_IN) != SignIn.REQUIRED;
        this.isLoopbackOnly = isStockServer && configuration.signIn().isEmpty();
        this.proxies = configuration.get(AccessSettings.TRUSTED_PROXIES);
        this.names = new HostNames(Stream.concat(
                        configuration.get(AccessSettings.ALLOWED_HOSTS).patterns().stream(), ownNames(configuration))
                .toList());
        this.tls = tls;
    }

    private static Stream<String> ownNames(Configuration configuration) {
        Stream<String> hosts = Stream.of(
                        Optional.of(configuration.get(NodeSettings.ADDR)),
                        Optional.of(configuration.get(NodeSettings.HTTP_ADDR)),
                        configuration.get(ClusterSettings.ADDR),
                        configuration.get(KafkaSettings.ADDR),
                        configuration.get(KafkaSettings.ADVERTISED_ADDR))
                .flatMap(Optional::stream)
                .map(address -> address.host());
        // Browsers resolve *.localhost to loopback themselves (RFC 6761).
        Stream<String> others = Stream.of(
                        Optional.of("localhost"),
                        Optional.of("*.localhost"),
                        configuration
                                .get(NodeSettings.HTTP_URL)
                                .map(URI::create)
                                .map(URI::getHost),
                        machineName())
                .flatMap(Optional::stream);
        return Stream.concat(hosts, others);
    }

    /** Avoids {@link InetAddress#getLocalHost}, which may wait for DNS. */
    private static Optional<String> machineName() {
        try {
            return Optional.of(Files.readString(KERNEL_HOST_NAME).strip());
        } catch (IOException e) {
            return Optional.ofNullable(System.getenv("HOSTNAME"));
        }
    }

    /** @throws BrokerException if the request must not be served */
    void admit(HttpServletRequest request) {
        admit(request.getRemoteAddr(), name -> Collections.list(request.getHeaders(name)));
    }

    /** @throws BrokerException if the request must not be served */
    public void admit(EarlyRequest request) {
        admit(request.getRemoteAddress(), request::getHeaders);
    }

    void admit(String peer, Function<String, List<String>> headers) {
        if (!isPossible) {
            return;
        }
        RequestOrigin origin = RequestOrigin.of(proxies, peer, headers);
        if (isLoopbackOnly && !(isLoopback(peer) && isLoopback(origin.address()))) {
            throw BrokerException.of(
                    Reason.PERMISSION_DENIED,
                    "this node serves only clients on its own machine, because sign-in is not configured; run 'mq secure', or set %s=off to give everyone full access"
                            .formatted(AccessSettings.SIGN_IN.key()));
        }
        // No header exempts a request from this check, because a page may set any other on a request to its own site.
        headers.apply("host").forEach(this::requireKnown);
        // Over HTTPS, the browser has checked the name against the proxy's certificate.
        if (!origin.scheme().equals(Optional.of("https"))) {
            origin.host().ifPresent(this::requireKnown);
        }
    }

    private static boolean isLoopback(String address) {
        return TrustedProxies.literal(address.replaceFirst("%.*", ""))
                .filter(InetAddress::isLoopbackAddress)
                .isPresent();
    }

    private void requireKnown(String authority) {
        int colon = authority.lastIndexOf(':');
        String host = colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
        boolean isKnown = host.indexOf('.') < 0
                || isAddress(host)
                || names.contains(host)
                || tls.forClients()
                        .map(LiveCertificates::names)
                        .filter(certified -> certified.contains(host))
                        .isPresent();
        if (!isKnown) {
            throw BrokerException.of(
                    Reason.PERMISSION_DENIED,
                    "this node does not require sign-in, so it serves only its own host names, and %s is not one; use its IP address, add the name to %s, or require sign-in"
                            .formatted(Field.quoted(host), AccessSettings.ALLOWED_HOSTS.key()));
        }
    }

    /** No DNS name has only digits and dots, or a bracket. */
    private static boolean isAddress(String host) {
        return host.startsWith("[") || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }
}
