package io.mq.core.session.auth;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The identity of the original caller, which a node sends in a header when it forwards a call. The credentials
 * themselves are not forwarded. The receiving node trusts the header only from other nodes, and authorizes the call
 * itself.
 *
 * <p>Schedules store their owners in this encoding, so every existing form must stay readable.
 *
 * @param address the network address of the original caller
 */
public record ForwardedCaller(Identity identity, String address) {

    /** The header name, for both gRPC and HTTP. */
    public static final String HEADER = "mq-caller";

    private static final String SEPARATOR = "\n";

    /**
     * Precedes the deny-only roles in the list of roles. No role has this name. A node of 0.6.0 takes all for ordinary
     * roles, as it does when the user signs in there, so their deny rules hold during an upgrade.
     */
    private static final String DENY_ONLY = "*";

    public static String encode(Identity identity, String address) {
        List<String> parts = switch (identity) {
            case Identity.Password user -> List.of("user", user.name());
            case Identity.Known user -> List.of("user", user.name());
            case Identity.Token token -> List.of("token", token.id());
            case Identity.Certified certified ->
                List.of(
                        "certificate",
                        certified.name(),
                        Long.toString(certified.end().toEpochMilli()));
            case Identity.Named named -> {
                String end = Long.toString(named.end().toEpochMilli());
                List<String> roles = new ArrayList<>(new TreeSet<>(named.roles()));
                if (!named.denyOnlyRoles().isEmpty()) {
                    roles.add(DENY_ONLY);
                    roles.addAll(new TreeSet<>(named.denyOnlyRoles()));
                }
                yield List.of("name", named.name(), end, String.join(",", roles));
            }
            case Identity.Nobody _ -> List.of("nobody");
        };
        byte[] text = (address + SEPARATOR + String.join(SEPARATOR, parts)).getBytes(StandardCharsets.UTF_8);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text);
    }

    /** @throws IllegalArgumentException if the header is malformed or comes from an incompatible version */
    public static ForwardedCaller decode(String header) {
        String text = new String(Base64.getUrlDecoder().decode(header), StandardCharsets.UTF_8);
        int end = text.indexOf(SEPARATOR);
        if (end < 0) {
            throw new IllegalArgumentException("missing address");
        }
        return new ForwardedCaller(identity(text.substring(end + 1).split(SEPARATOR, -1)), text.substring(0, end));
    }

    private static Identity identity(String[] parts) {
        return switch (parts[0] + parts.length) {
            case "nobody1" -> Identity.NOBODY;
            case "user2" -> new Identity.Known(parts[1]);
            case "token2" -> new Identity.Token(parts[1]);
            case "certificate3" -> new Identity.Certified(parts[1], Instant.ofEpochMilli(Long.parseLong(parts[2])));
            case "name4" -> named(parts[1], parts[3], Instant.ofEpochMilli(Long.parseLong(parts[2])));
            default -> throw new IllegalArgumentException("unknown caller");
        };
    }

    private static Identity named(String name, String roleList, Instant end) {
        List<String> roles = roleList.isEmpty() ? List.of() : List.of(roleList.split(",", -1));
        int mark = roles.indexOf(DENY_ONLY);
        return mark < 0
                ? Identity.ofName(name, Set.copyOf(roles), end)
                : Identity.ofName(
                        name,
                        Set.copyOf(roles.subList(0, mark)),
                        Set.copyOf(roles.subList(mark + 1, roles.size())),
                        end);
    }
}
