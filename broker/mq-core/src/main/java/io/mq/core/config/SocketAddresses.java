package io.mq.core.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code host:port} addresses. An IPv6 host is enclosed in brackets. */
public final class SocketAddresses {

    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([0-9a-fA-F:.%]+)]|([^:\\[\\]\\s]*)):(\\d{1,5})");
    private static final int PORT_MAX = 65_535;

    private SocketAddresses() {}

    /** @param host a host name or an IP address without brackets; empty for all interfaces */
    public record HostAndPort(String host, int port) {

        /** Resolves the host. Returns an unresolved address if the lookup fails. */
        public InetSocketAddress toSocketAddress() {
            return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
        }

        /** Returns whether the host resolves to a loopback address. Returns false if the lookup fails. */
        public boolean isLoopback() {
            try {
                return !host.isEmpty() && InetAddress.getByName(host).isLoopbackAddress();
            } catch (UnknownHostException e) {
                return false;
            }
        }

        /**
         * Checks that the address is available by briefly binding to it.
         *
         * @throws IOException if the address cannot be bound
         */
        public void requireFree() throws IOException {
            // Bind without listening. A child process that another thread starts inherits the socket for a moment,
            // and a listening socket would keep the port in use until then.
            try (Socket socket = new Socket()) {
                socket.setReuseAddress(true);
                socket.bind(toSocketAddress());
            }
        }

        @Override
        public String toString() {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /** Returns true if the host is an IP address literal, and false if it is a name. */
    public static boolean isAddress(String host) {
        return host.contains(":") || host.matches("[0-9.]+");
    }

    /**
     * Parses an address and replaces its host name with the resolved IP address.
     *
     * @throws UnknownHostException if the host cannot be resolved
     */
    public static HostAndPort resolved(String text) throws UnknownHostException {
        HostAndPort given = parse(text);
        return new HostAndPort(InetAddress.getByName(given.host()).getHostAddress(), given.port());
    }

    /** @throws IllegalArgumentException if the text is not a valid address */
    static HostAndPort parse(String text) {
        Matcher matcher = ADDRESS.matcher(text);
        Parsers.require(matcher.matches(), "is not of the form host:port, such as 127.0.0.1:50051 or [::1]:50051");
        int port = Integer.parseInt(matcher.group(3));
        Parsers.require(port <= PORT_MAX, "has a port above " + PORT_MAX);
        String host = Optional.ofNullable(matcher.group(1)).orElse(matcher.group(2));
        return new HostAndPort(host.equals("*") ? "" : host, port);
    }
}
