package io.mq.core.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Settings for accepting JWTs from a single sign-on provider ({@code mq.access.jwt.*}). */
public final class JwtSettings {

    static final SettingGroup GROUP = new SettingGroup("Sign-in by JWT");

    private static final Pattern URL = Pattern.compile("(?i)https?://.*");
    private static final Pattern PRIVATE_URL =
            Pattern.compile("(?i)https://.+|http://(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?(/.*)?");

    /** The location of the provider's public keys. A configured file path is converted to a {@code file:} URI. */
    public static final Setting<Optional<URI>> KEYS = GROUP.add(
            "mq.access.jwt.keys",
            "path or URL",
            "",
            "readable file or https URL; empty to disable JWT authentication",
            "The public keys of the single sign-on provider, as a JWK set. They are reloaded every minute, and when a token refers to an unknown key.",
            JwtSettings::keys);

    public static final Setting<String> ISSUER = GROUP.add(
            "mq.access.jwt.issuer",
            "text",
            "",
            "required with mq.access.jwt.keys",
            "The issuer that a token's iss claim must name.",
            text -> text);

    public static final Setting<String> AUDIENCE = GROUP.add(
            "mq.access.jwt.audience",
            "text",
            "",
            "required with mq.access.jwt.keys",
            "The audience that a token's aud claim must contain.",
            text -> text);

    public static final Setting<String> USER_CLAIM = GROUP.add(
            "mq.access.jwt.user-claim",
            "text",
            "sub",
            "name of a claim",
            "The claim with the user's name.",
            JwtSettings::claim);

    public static final Setting<String> ROLES_CLAIM = GROUP.add(
            "mq.access.jwt.roles-claim",
            "text",
            "roles",
            "name of a claim, which may be a URL, or a path with dots such as realm_access.roles",
            "The claim with the user's roles, as a list or as a string of words.",
            JwtSettings::claim);

    private JwtSettings() {}

    private static Optional<URI> keys(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (!URL.matcher(text).matches()) {
            return Optional.of(Parsers.path(text).toUri());
        }
        Parsers.require(PRIVATE_URL.matcher(text).matches(), "could be tampered with in transit; use https");
        try {
            return Optional.of(new URI(text));
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("is not a URL", e);
        }
    }

    private static String claim(String text) {
        Parsers.require(!text.isBlank(), "is empty");
        return text;
    }
}
