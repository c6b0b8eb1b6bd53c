package io.mq.server.boot;

/** The HTTP listen address. {@code host} is a name or an IP address without brackets, or empty for all interfaces. */
record HttpAddress(String host, int port) {

    /** Parses an address that the preflight checks have already validated. */
    static HttpAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, colon).replace("[", "").replace("]", "");
        return new HttpAddress(host, Integer.parseInt(text.substring(colon + 1)));
    }

    /** Returns the host in the form that Payara expects. Payara uses {@code 0.0.0.0} to mean all interfaces. */
    String listenHost() {
        return host.isEmpty() ? "0.0.0.0" : host;
    }

    /** Returns the base URL for a client on this machine. */
    String url(boolean hasTls) {
        return (hasTls ? "https://" : "http://") + forLocalClient();
    }

    /** Returns the host and port that a client on this machine connects to. */
    String forLocalClient() {
        String reachable = host.isEmpty() || host.equals("0.0.0.0") || host.equals("::") ? "127.0.0.1" : host;
        return (reachable.contains(":") ? "[" + reachable + "]" : reachable) + ":" + port;
    }
}
