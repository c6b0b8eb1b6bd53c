package io.mq.core.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Settings for accepting JWTs from a single sign-on provider ({@code mq.access.jwt.*}). */
public final class JwtSettings {

    static final SettingGroup GROUP = new SettingGroup("Sign-in by JWT");

    private static final Pattern URL = Pattern.compile("(?i)https?://.*");
    private static final Pattern PRIVATE_URL =
            Pattern.compile("(?i)https://.+|http://(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?(/.*)?");

    public static final Setting<String> ISSUER = GROUP.add(
            "mq.access.jwt.issuer",
            "text",
            "",
            "https URL, or any text with mq.access.jwt.keys; empty for no single sign-on",
            "The single sign-on provider, exactly as in the iss claim of its tokens. Its endpoints and keys are found by OpenID Connect discovery.",
            text -> text);

    public static final Setting<Optional<Path>> AUTHORITY = GROUP.file(
            "mq.access.jwt.authority",
            "readable PEM file; empty for the server's truststore",
            "The CA certificates that verify the provider.");

    public static final Setting<String> CLIENT_ID = GROUP.add(
            "mq.access.jwt.client-id",
            "text",
            "mq",
            "id of a public client",
            "The client at the provider that the console and mq login use.",
            JwtSettings::notBlank);

    public static final Setting<List<String>> SCOPES = GROUP.add(
            "mq.access.jwt.scopes",
            "text",
            "openid profile",
            "scopes, separated by spaces or commas",
            "The scopes that the console and mq login request. Some providers renew tokens only with offline_access.",
            JwtSettings::scopes);

    public static final Setting<String> AUDIENCE = GROUP.add(
            "mq.access.jwt.audience",
            "text",
            "",
            "empty for the client id",
            "The audience that a token's aud claim must contain.",
            text -> text);

    /** The location of the provider's public keys. A configured file path is converted to a {@code file:} URI. */
    public static final Setting<Optional<URI>> KEYS = GROUP.add(
            "mq.access.jwt.keys",
            "path or URL",
            "",
            "readable file or https URL; empty for discovery",
            "The provider's public keys, as a JWK set. This replaces discovery, so the console and mq login cannot sign in at the provider.",
            JwtSettings::keys);

    public static final Setting<String> USER_CLAIM = GROUP.add(
            "mq.access.jwt.user-claim",
            "text",
            "sub",
            "name of a claim",
            "The claim with the user's name.",
            JwtSettings::notBlank);

    public static final Setting<String> ROLES_CLAIM = GROUP.add(
            "mq.access.jwt.roles-claim",
            "text",
            "roles",
            "name of a claim, which may be a URL, or a path with dots such as realm_access.roles",
            "The claim with the user's roles, as a list or as a string of words.",
            JwtSettings::notBlank);

    public static final Setting<RoleMapping> ROLES = GROUP.add(
            "mq.access.jwt.roles",
            "text",
            "",
            "pairs such as mq-admins=admin, shop-dev=viewer",
            "The mq roles that the provider's roles grant. A role that is not listed grants nothing.",
            RoleMapping::parse);

    private JwtSettings() {}

    /** Returns whether a URL uses TLS or stays on loopback. */
    public static boolean isTamperProof(String url) {
        return PRIVATE_URL.matcher(url).matches();
    }

    private static List<String> scopes(String text) {
        List<String> scopes = List.of(notBlank(text).strip().split("[\\s,]+"));
        Parsers.require(scopes.contains("openid"), "lacks the scope openid");
        return scopes;
    }

    private static Optional<URI> keys(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (!URL.matcher(text).matches()) {
            return Optional.of(Parsers.path(text).toUri());
        }
        Parsers.require(isTamperProof(text), "could be tampered with in transit; use https");
        try {
            return Optional.of(new URI(text));
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("is not a URL", e);
        }
    }

    private static String notBlank(String text) {
        Parsers.require(!text.isBlank(), "is empty");
        return text;
    }
}
