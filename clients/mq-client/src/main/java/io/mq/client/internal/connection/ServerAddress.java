package io.mq.client.internal.connection;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The host name or IP address, and the port, of a server. */
public record ServerAddress(String host, int port) {

    private static final Pattern NAME_AND_PORT = Pattern.compile("([^\\[\\]:,/\\s]+):(\\d{1,5})");
    private static final Pattern IPV6_AND_PORT = Pattern.compile("\\[([^\\[\\],/\\s]+)]:(\\d{1,5})");
    private static final int PORT_MAX = 65535;

    /**
     * Parses {@code host:port}, or {@code [host]:port} for an IPv6 address.
     *
     * @throws IllegalArgumentException if the text has neither form, or the port is out of range
     */
    public static ServerAddress parse(String text) {
        Matcher name = NAME_AND_PORT.matcher(text);
        Matcher found = name.matches() ? name : IPV6_AND_PORT.matcher(text);
        int port = found.matches() ? Integer.parseInt(found.group(2)) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid address: expected host:port, with a port of 1 to %d"
                            .formatted(text, PORT_MAX));
        }
        return new ServerAddress(found.group(1), port);
    }

    /** Returns the address in the form that {@link #parse} accepts. */
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
