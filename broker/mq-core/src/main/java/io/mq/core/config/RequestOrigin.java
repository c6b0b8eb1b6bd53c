package io.mq.core.config;

import java.net.InetAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The client address and external URL of a request, as reported by {@link TrustedProxies} in the {@code Forwarded} (RFC
 * 7239) or {@code X-Forwarded-*} headers. Malformed values are ignored.
 *
 * @param address the client's address, without a port
 * @param host may include a port
 * @param prefix the path prefix that the proxies removed, such as {@code /mq}, or empty
 */
public record RequestOrigin(
        String address, Optional<String> scheme, Optional<String> host, Optional<String> port, String prefix) {

    private static final Pattern SCHEME = Pattern.compile("(?i)https?");
    private static final Pattern PORT = Pattern.compile("[1-9]\\d{0,4}");
    private static final Pattern HOST = Pattern.compile("([\\w.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}])(:\\d{1,5})?");

    /** Accepts only path prefixes that are safe in a URL, in HTML and in YAML without escaping. */
    private static final Pattern PREFIX = Pattern.compile("(/[\\w.~@+-]([\\w.~@+-]|%\\p{XDigit}{2}){0,99}){1,16}/?");

    private static final Pattern WITH_PORT = Pattern.compile("\\[(.*)](?::[^:]*)?|([^:]*):[^:]*");

    /**
     * @param peer the remote address of the connection
     * @param headers returns all values of a header, given its lower-case name
     */
    public static RequestOrigin of(TrustedProxies proxies, String peer, Function<String, List<String>> headers) {
        if (!proxies.contains(peer)) {
            return new RequestOrigin(peer, Optional.empty(), Optional.empty(), Optional.empty(), "");
        }
        Function<String, List<String>> values = name -> headers.apply(name).stream()
                .flatMap(line -> Stream.of(line.split(",")))
                .map(String::strip)
                .toList();
        Map<String, String> standard = clientHop(
                proxies,
                values.apply("forwarded").stream()
                        .map(RequestOrigin::parameters)
                        .toList());
        Map<String, String> legacy = clientHop(
                proxies,
                values.apply("x-forwarded-for").stream()
                        .map(node -> Map.of("for", node))
                        .toList());
        // Trust the reported client address only if Forwarded and X-Forwarded-For do not contradict each other. A proxy
        // may set one of these headers and pass the other through from the client, so either could be forged. If they
        // differ, use the connection's remote address.
        List<String> clients = Stream.of(standard, legacy)
                .filter(hop -> hop.containsKey("for"))
                .map(hop -> address(hop).orElse(peer))
                .distinct()
                .toList();
        return new RequestOrigin(
                clients.size() == 1 ? clients.get(0) : peer,
                first(SCHEME, values.apply("x-forwarded-proto"), standard.get("proto"))
                        .map(name -> name.toLowerCase(Locale.ROOT)),
                first(HOST, values.apply("x-forwarded-host"), standard.get("host")),
                first(PORT, values.apply("x-forwarded-port"), null),
                values.apply("x-forwarded-prefix").stream()
                        .filter(PREFIX.asMatchPredicate())
                        .map(path -> path.replaceFirst("/$", ""))
                        .collect(Collectors.joining()));
    }

    /**
     * Finds the client in a forwarding header's list of hops. The client is the rightmost hop that is not a trusted
     * proxy.
     *
     * <p>Each proxy appends the address from which it received the request. For example, in {@code A, B, P}, where only
     * P is a trusted proxy, P appended B, so B is the client. A is ignored, because B could have forged it.
     */
    private static Map<String, String> clientHop(TrustedProxies proxies, List<Map<String, String>> hops) {
        int last = hops.size() - 1;
        while (last > 0 && address(hops.get(last)).filter(proxies::contains).isPresent()) {
            last--;
        }
        return last < 0 ? Map.of() : hops.get(last);
    }

    /**
     * Parses one element of a {@code Forwarded} header, such as {@code for=192.0.2.1;proto=https}.
     *
     * <p>The header is deliberately split at commas and semicolons even inside quotes. Otherwise a client could send an
     * unclosed quote to hide the hops that proxies append. No valid value contains these characters.
     */
    private static Map<String, String> parameters(String element) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : element.split(";", -1)) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                parameters.put(
                        parts[0].strip().toLowerCase(Locale.ROOT),
                        parts[1].strip().replace("\"", ""));
            }
        }
        return parameters;
    }

    private static Optional<String> address(Map<String, String> hop) {
        String node = hop.getOrDefault("for", "");
        Matcher withPort = WITH_PORT.matcher(node);
        String literal = withPort.matches() ? withPort.group(withPort.group(1) != null ? 1 : 2) : node;
        return TrustedProxies.literal(literal).map(InetAddress::getHostAddress);
    }

    /**
     * Returns the first header value if it matches {@code form}, or else the fallback if that matches.
     *
     * @param fallback may be null
     */
    private static Optional<String> first(Pattern form, List<String> values, String fallback) {
        return Stream.concat(values.stream().limit(1), Stream.ofNullable(fallback))
                .filter(form.asMatchPredicate())
                .findFirst();
    }

    /** Translates a URL on this node to the URL that the client must use to reach it through the proxies. */
    public String external(URI local) {
        String usedScheme = scheme.orElse(local.getScheme());
        String authority = host.orElse(local.getRawAuthority());
        if (port.isPresent()) {
            boolean isDefault = port.get().equals(usedScheme.equals("https") ? "443" : "80");
            authority = authority.replaceFirst(":\\d+$", "") + (isDefault ? "" : ":" + port.get());
        } else if (host.isEmpty() && scheme.isPresent()) {
            // Remove port 80, which the servlet container adds if the Host header has no port. That port would be wrong
            // if the client uses https.
            authority = authority.replaceFirst(":80$", "");
        }
        return usedScheme + "://" + authority + prefix + local.getRawPath();
    }
}
