package io.mq.core.session.auth;

import io.mq.core.access.Passwords;
import io.mq.core.access.Subject;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/** A parsed {@code authorization} header. See RFC 7617 (Basic) and RFC 6750 (Bearer). */
public sealed interface AuthorizationHeader {

    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared, so the array component is harmless.
    record Basic(String user, char[] password) implements AuthorizationHeader {}

    record Bearer(String token) implements AuthorizationHeader {}

    /**
     * @throws BrokerException {@link Reason#UNAUTHENTICATED} if the header is malformed; the message never quotes the
     *     header
     */
    static AuthorizationHeader parse(String header) {
        if (header.length() > Credentials.AUTHORIZATION_CHARS_MAX) {
            throw refused("has more than %d characters".formatted(Credentials.AUTHORIZATION_CHARS_MAX));
        }
        String trimmed = header.strip();
        int space = trimmed.indexOf(' ');
        String scheme = (space < 0 ? trimmed : trimmed.substring(0, space)).toLowerCase(Locale.ROOT);
        String rest = space < 0 ? "" : trimmed.substring(space).strip();
        return switch (scheme) {
            case "basic" -> basic(rest);
            case "bearer" -> new Bearer(rest);
            default -> throw refused("begins with neither 'Basic ' nor 'Bearer '");
        };
    }

    /** Tells the scheme without copying the token, which may be long. */
    static boolean isBearer(String header) {
        return header.regionMatches(true, 0, "Bearer ", 0, "Bearer ".length());
    }

    private static Basic basic(String encoded) {
        String text;
        try {
            text = new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw refused("has invalid Base64 after 'Basic '");
        }
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw refused("has no colon between user and password");
        }
        if (text.length() - (colon + 1) > Passwords.CHARS_MAX) {
            // Kafka's SASL PLAIN gets here too, so these errors name no header.
            throw BrokerException.of(
                    Reason.UNAUTHENTICATED, "the password has more than %d characters".formatted(Passwords.CHARS_MAX));
        }
        try {
            String user = Subject.requireValidName("the user name", text.substring(0, colon));
            return new Basic(user, text.substring(colon + 1).toCharArray());
        } catch (BrokerException e) {
            throw BrokerException.of(Reason.UNAUTHENTICATED, e.getMessage());
        }
    }

    private static BrokerException refused(String text) {
        return BrokerException.of(Reason.UNAUTHENTICATED, "the header 'authorization' " + text);
    }

    static BrokerException unknownToken() {
        return BrokerException.of(
                Reason.UNAUTHENTICATED, "the token is unknown, expired or revoked; create a new token");
    }
}
