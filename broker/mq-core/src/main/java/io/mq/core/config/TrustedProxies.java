package io.mq.core.config;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The addresses of the reverse proxies whose forwarding headers this node trusts. */
public record TrustedProxies(List<Range> ranges) {

    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f]{0,4}:[0-9A-Fa-f:.]{1,44}");

    /** A CIDR range: the addresses whose first {@code bits} bits are those of {@code network}. */
    public record Range(InetAddress network, int bits) {

        boolean contains(InetAddress address) {
            byte[] own = network.getAddress();
            byte[] other = address.getAddress();
            return own.length == other.length
                    && new BigInteger(1, own).xor(new BigInteger(1, other)).bitLength() <= own.length * 8 - bits;
        }
    }

    /** @param text addresses and CIDR ranges, separated by commas */
    public static TrustedProxies parse(String text) {
        return new TrustedProxies(Arrays.stream(text.split("[,\\s]+"))
                .filter(entry -> !entry.isEmpty())
                .map(TrustedProxies::range)
                .toList());
    }

    private static Range range(String entry) {
        String complaint =
                "contains '%s', which is not an IP address or a CIDR range such as 10.0.0.0/8".formatted(entry);
        String[] parts = entry.split("/", 2);
        InetAddress network = literal(parts[0]).orElseThrow(() -> new IllegalArgumentException(complaint));
        int bitsMax = network.getAddress().length * 8;
        if (parts.length == 1) {
            return new Range(network, bitsMax);
        }
        Parsers.require(parts[1].matches("\\d{1,3}") && Integer.parseInt(parts[1]) <= bitsMax, complaint);
        return new Range(network, Integer.parseInt(parts[1]));
    }

    /**
     * Parses an IP address literal, or returns empty. Never performs a DNS lookup, because clients control the text.
     */
    public static Optional<InetAddress> literal(String text) {
        // The JDK also accepts forms such as "10.1" and "010.0.0.1", which other programs read differently.
        if (!IPV4.matcher(text).matches() && !IPV6.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** @param address in the format of {@link InetAddress#getHostAddress}, optionally with an IPv6 zone */
    public boolean contains(String address) {
        return !ranges.isEmpty()
                && literal(address.replaceFirst("%.*", ""))
                        .filter(parsed -> ranges.stream().anyMatch(range -> range.contains(parsed)))
                        .isPresent();
    }
}
