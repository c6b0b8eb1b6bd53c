package io.mq.core.config;

import io.mq.core.config.SocketAddresses.HostAndPort;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The seed addresses through which a node discovers its cluster.
 *
 * @param addresses distinct node addresses; empty if a DNS name is used or no seeds are configured
 * @param name a DNS name that resolves to the addresses of all nodes, with the port that all of them use
 */
public record ClusterSeeds(List<HostAndPort> addresses, Optional<HostAndPort> name) {

    private static final String DNS = "dns:";

    /** The highest valid cluster port. It is not 65,535, because a node also uses the next higher port, for Raft. */
    private static final int PORT_MAX = 65_534;

    public static ClusterSeeds of(List<HostAndPort> addresses) {
        return new ClusterSeeds(addresses.stream().distinct().toList(), Optional.empty());
    }

    /** @throws IllegalArgumentException if the text is invalid */
    static ClusterSeeds parse(String text) {
        List<String> parts = Stream.of(text.split(","))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toList();
        if (parts.stream().noneMatch(part -> part.toLowerCase(Locale.ROOT).startsWith(DNS))) {
            return of(parts.stream().map(ClusterSeeds::node).toList());
        }
        Parsers.require(
                parts.size() == 1,
                "combines a dns:name with other entries; specify either one dns:name or a list of addresses");
        HostAndPort name = node(parts.get(0).substring(DNS.length()));
        Parsers.require(
                !SocketAddresses.isAddress(name.host()),
                "has an IP address after dns:, which needs a host name; omit dns: for an address");
        return new ClusterSeeds(List.of(), Optional.of(name));
    }

    /** Parses the cluster address of a node, which needs an explicit host and port. */
    static HostAndPort node(String text) {
        HostAndPort address = SocketAddresses.parse(text);
        Parsers.require(!address.host().isEmpty(), "has no host; specify a host that the other nodes can reach");
        Parsers.require(address.port() >= 1 && address.port() <= PORT_MAX, "has an invalid port");
        return address;
    }
}
