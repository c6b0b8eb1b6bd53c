package io.mq.server.secure;

import java.io.IOException;
import java.net.IDN;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host names and IP addresses of a node, which become the subject alternative names of its certificates.
 *
 * @param hosts without duplicates, in display order
 */
record HostNames(List<String> hosts) {

    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    private static final Path KERNEL_HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private static final Pattern IPV4 = Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)(?:\\.(?!$)|$)){4}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F.]*:[0-9a-fA-F:.]*");

    /** Matches a DNS name. The first label may be a wildcard, and the name must not be purely numeric. */
    private static final Pattern NAME = Pattern.compile(
            "(?=.{1,253}$)(?:\\*\\.)?(?:[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?\\.)*(?=.*[A-Za-z])[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?");

    static HostNames of(Collection<String> hosts) {
        return new HostNames(List.copyOf(new LinkedHashSet<>(hosts)));
    }

    /** Returns this machine's host name and interface addresses, without any DNS lookup. */
    static HostNames ofThisMachine() throws SocketException {
        List<String> hosts = new ArrayList<>(LOOPBACK);
        ownName().flatMap(HostNames::find).ifPresent(hosts::add);
        List<NetworkInterface> interfaces = NetworkInterface.networkInterfaces().toList();
        for (NetworkInterface each : interfaces) {
            if (each.isUp()) {
                each.inetAddresses()
                        .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                        .map(HostNames::text)
                        .forEach(hosts::add);
            }
        }
        return of(hosts);
    }

    /** Reads the host name directly, because {@link InetAddress#getLocalHost} would also perform a DNS lookup. */
    private static Optional<String> ownName() {
        try {
            return Optional.of(Files.readString(KERNEL_HOST_NAME).strip());
        } catch (IOException e) {
            return Optional.ofNullable(System.getenv("HOSTNAME"));
        }
    }

    HostNames and(Collection<String> further) {
        return of(Stream.concat(hosts.stream(), further.stream()).toList());
    }

    /**
     * Normalizes a host for use in a certificate. Returns empty if the text is neither a DNS name nor an IP address.
     */
    static Optional<String> find(String text) {
        String host = text.strip().replaceAll("^\\[(.*)]$", "$1");
        if (IPV4.matcher(host).matches()) {
            return Optional.of(host);
        }
        try {
            if (IPV6.matcher(host).matches()) {
                return Optional.of(text(InetAddress.getByName(host)));
            }
            String name = IDN.toASCII(host);
            return NAME.matcher(name).matches() ? Optional.of(name) : Optional.empty();
        } catch (UnknownHostException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Formats an address without its IPv6 zone, which is meaningless on other machines, and abbreviates zeros as
     * {@code ::}.
     */
    private static String text(InetAddress address) {
        return address.getHostAddress().replaceAll("%.*", "").replaceFirst("(?:^|:)0(?::0)+(?::|$)", "::");
    }

    /** Returns the subject alternative name extension in {@code keytool} syntax. */
    String extension() {
        return hosts.stream()
                .map(host -> (host.contains(":") || IPV4.matcher(host).matches() ? "ip:" : "dns:") + host)
                .collect(Collectors.joining(",", "san=", ""));
    }

    @Override
    public String toString() {
        return String.join(", ", hosts);
    }
}
