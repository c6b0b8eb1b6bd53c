package io.mq.cluster.jgroups;

import io.mq.cluster.peer.ClusterConfig;
import io.mq.core.config.ClusterSeeds;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.tls.LiveCertificates;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jgroups.JChannel;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.conf.XmlConfigurator;
import org.jgroups.protocols.FailureDetection;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.pbcast.GMS;

/**
 * Builds a node's JGroups channel from the built-in protocol stack in {@code server-config/jgroups}, or from a
 * configured stack file.
 */
final class ChannelStack {

    private static final String RESOURCE = "mq-tcp.xml";

    private ChannelStack() {}

    /**
     * Creates an unconnected channel.
     *
     * @throws StartupException if the configured stack is unusable
     */
    static JChannel channel(ClusterConfig config) throws IOException {
        JChannel channel = of(config);
        GMS membership = channel.getProtocolStack().findProtocol(GMS.class);
        if (membership != null) {
            membership.setMembershipChangePolicy(new LargestViewFirst());
        }
        FailureDetection heartbeats = channel.getProtocolStack().findProtocol(FailureDetection.class);
        if (heartbeats != null && config.stack().isEmpty()) {
            // The coordinator replaces a leader that leaves the view, which would cut a long election timeout short.
            heartbeats.setTimeout(Math.max(
                    heartbeats.getTimeout(), 2 * config.electionTimeout().toMillis()));
        }
        setSockets(channel, config.certificates());
        return channel;
    }

    private static JChannel of(ClusterConfig config) throws IOException {
        try {
            return new JChannel(stack(config));
        } catch (StartupException e) {
            throw e;
        } catch (Exception e) {
            if (config.stack().isPresent()) {
                throw invalidStack(
                        config.stack().get(),
                        "is not a valid JGroups stack (%s); start from server-config/jgroups/mq-tcp.xml"
                                .formatted(e.getMessage()),
                        e);
            }
            throw new IOException(e.getMessage(), e);
        }
    }

    private static XmlConfigurator stack(ClusterConfig config) throws Exception {
        String filledIn = substituteSettings(text(config), config);
        XmlConfigurator stack =
                XmlConfigurator.getInstance(new ByteArrayInputStream(filledIn.getBytes(StandardCharsets.UTF_8)));
        stack.getProtocolStack().replaceAll(protocol -> adapt(protocol, config.seeds()));
        return stack;
    }

    /** Substitutes mq's protocols here instead of in the XML, so that custom stacks get them too. */
    private static ProtocolConfiguration adapt(ProtocolConfiguration protocol, ClusterSeeds seeds) {
        return switch (protocol.getProtocolName()) {
            case "TCP" -> new ProtocolConfiguration(PeerTransport.class.getName(), protocol.getProperties());
            case "MERGE3" -> new ProtocolConfiguration(ViewMerger.class.getName(), protocol.getProperties());
            case "TCPPING" ->
                seeds.name()
                        .map(ChannelStack::dnsPing)
                        .orElseGet(() ->
                                new ProtocolConfiguration(SeedDiscovery.class.getName(), protocol.getProperties()));
            default -> protocol;
        };
    }

    private static ProtocolConfiguration dnsPing(HostAndPort name) {
        return new ProtocolConfiguration(
                "dns.DNS_PING", Map.of("dns_query", name.host(), "dns_record_type", "A", "async_discovery", "true"));
    }

    private static String text(ClusterConfig config) throws IOException {
        if (config.stack().isEmpty()) {
            try (InputStream resource = ChannelStack.class.getResourceAsStream(RESOURCE)) {
                return new String(resource.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
        Path path = config.stack().get();
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw invalidStack(
                    path,
                    "cannot be read (%s); specify an existing UTF-8 file that is readable by the user who runs the node"
                            .formatted(e.getClass().getSimpleName()),
                    e);
        }
    }

    private static StartupException invalidStack(Path path, String problem, Exception cause) {
        return new StartupException(
                StartupFailure.BAD_CONFIGURATION, "mq.cluster.stack=%s %s".formatted(path, problem), cause);
    }

    /**
     * Replaces the placeholders in the stack's XML with this node's settings. JGroups could resolve them from system
     * properties, but then several nodes in one JVM could not have different settings.
     */
    private static String substituteSettings(String stack, ClusterConfig config) {
        return stack.replace("${mq.cluster.host}", config.address().host())
                .replace("${mq.cluster.port}", Integer.toString(config.address().port()))
                .replace("${mq.cluster.seeds}", formatSeeds(config.seeds()));
    }

    private static String formatSeeds(ClusterSeeds seeds) {
        return seeds.name()
                .map(HostAndPort::host)
                .orElseGet(() -> seeds.addresses().stream()
                        .map(seed -> "%s[%d]".formatted(seed.host(), seed.port()))
                        .collect(Collectors.joining(",")));
    }

    /** TLS is enabled in code rather than in the stack's XML, because the XML may be displayed and must hold no secrets. */
    private static void setSockets(JChannel channel, Optional<LiveCertificates> certificates) {
        TCP transport = channel.getProtocolStack().findProtocol(TCP.class);
        if (transport != null) {
            transport.setSocketFactory(new PeerSockets(certificates, PeerSockets.HANDSHAKE_TIMEOUT));
            // JGroups would replace the factory if the stack enabled its own TLS.
            certificates.ifPresent(own -> transport.tls().enabled(false));
        } else if (certificates.isPresent()) {
            throw new StartupException(
                    StartupFailure.BAD_CONFIGURATION,
                    "mq.cluster.tls.keystore is set, but the stack in mq.cluster.stack has no TCP, which TLS requires; use TCP as its transport");
        }
    }
}
