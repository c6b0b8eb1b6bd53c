package io.mq.ejb.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.mq.core.access.Subject;
import io.mq.core.config.Configuration;
import io.mq.core.config.JwtSettings;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.Identity;
import io.mq.core.session.auth.SignInProvider;
import io.mq.core.tls.ProviderTrust;
import java.io.Closeable;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Authenticates users by JWTs (RFC 7519) from an identity provider. A token supplies the user's name, roles and expiry
 * time.
 *
 * <p>Thread-safe.
 */
public final class JwtUsers implements ExternalUsers, Closeable {

    /** The tolerated clock skew between the identity provider and this node. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(30);

    /**
     * The timeout for a response of the provider. It is short, because calls whose token is signed with an unknown
     * key wait for the load.
     */
    private static final Duration PROVIDER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration KEYS_RELOAD_INTERVAL = Duration.ofSeconds(2);

    private final JwtConfig config;
    private final ProviderHttp http;
    private final ProviderKeys keys;
    private final SignInProvider provider;
    private final ExternalUsers passwords;
    private final InstantSource clock;

    private JwtUsers(
            JwtConfig config,
            ProviderHttp http,
            Duration reloadInterval,
            ExternalUsers passwords,
            InstantSource clock) {
        this.config = config;
        this.http = http;
        this.passwords = passwords;
        this.clock = clock;
        if (config.keys().isPresent()) {
            keys = ProviderKeys.start(
                    JwtSettings.KEYS.key(), config.keys().get(), http, http.timeout(), reloadInterval);
            provider = SignInProvider.NONE;
        } else {
            Discovery discovery = new Discovery(config.issuer(), http);
            keys = ProviderKeys.start(
                    JwtSettings.ISSUER.key(), discovery.document(), discovery, http.timeout(), reloadInterval);
            provider = new CodeFlow(config, discovery, keys, http, this::hasValidClaims);
        }
    }

    /**
     * Starts loading the provider's keys in the background.
     *
     * @param http closed when this object is closed
     */
    static JwtUsers start(
            JwtConfig config,
            ProviderHttp http,
            Duration reloadInterval,
            ExternalUsers passwords,
            InstantSource clock) {
        return new JwtUsers(config, http, reloadInterval, passwords, clock);
    }

    /**
     * Creates the authenticator, or returns empty if JWT authentication is not configured.
     *
     * @param passwords authenticates users who present a password
     */
    public static Optional<JwtUsers> from(Configuration configuration, ExternalUsers passwords) {
        return JwtConfig.from(configuration)
                .map(config -> start(
                        config,
                        new ProviderHttp(ProviderTrust.from(configuration), PROVIDER_TIMEOUT),
                        KEYS_RELOAD_INTERVAL,
                        passwords,
                        InstantSource.system()));
    }

    public SignInProvider provider() {
        return provider;
    }

    ProviderKeys keys() {
        return keys;
    }

    /** Returns descriptions of the problems that may prevent authentication, or an empty list. */
    public List<String> problems() {
        return keys.problems();
    }

    @Override
    public Optional<Identity> find(String user, char[] password) {
        return passwords.find(user, password);
    }

    @Override
    public CompletableFuture<Identity> verify(String token) {
        SignedJWT jwt = parse(token);
        try {
            SigningKeys known = keys.current();
            if (known.verify(jwt)) {
                return CompletableFuture.completedFuture(identity(jwt.getJWTClaimsSet()));
            }
            if (jwt.getHeader().getKeyID() != null
                    && !known.candidates(jwt.getHeader()).isEmpty()) {
                throw notSignedBy(known, jwt);
            }
            return keys.reload().thenApply(reloaded -> verify(jwt, reloaded));
        } catch (ParseException | JOSEException | IllegalArgumentException e) {
            throw malformed();
        }
    }

    @Override
    public Set<String> rolesOf(String providerRole) {
        return config.roles().rolesOf(providerRole);
    }

    /** Parses a token, and rejects it if it is unsigned ({@code "alg": "none"}). */
    private static SignedJWT parse(String token) {
        try {
            return SignedJWT.parse(token);
        } catch (ParseException | RuntimeException e) {
            // Nimbus throws a NullPointerException if the header is the JSON value null.
            throw malformed();
        }
    }

    private Identity verify(SignedJWT jwt, SigningKeys reloaded) {
        try {
            if (!reloaded.verify(jwt)) {
                throw notSignedBy(reloaded, jwt);
            }
            return identity(jwt.getJWTClaimsSet());
        } catch (ParseException | JOSEException | IllegalArgumentException e) {
            throw malformed();
        }
    }

    private static BrokerException notSignedBy(SigningKeys keys, SignedJWT jwt) {
        return refused(
                keys.candidates(jwt.getHeader()).isEmpty()
                        ? "is signed with a key or algorithm that the identity provider does not use"
                        : "has an invalid signature");
    }

    private Identity identity(JWTClaimsSet claims) {
        if (!config.issuer().equals(claims.getIssuer())) {
            throw refused("has an issuer that does not match mq.access.jwt.issuer");
        }
        if (!claims.getAudience().contains(config.audience())) {
            throw refused("has an audience that does not match mq.access.jwt.audience");
        }
        // Keycloak's ID token has the client's audience. Without the roles, it would escape their deny rules.
        if ("ID".equals(claims.getClaim("typ")) && claim(claims.getClaims(), config.rolesClaim()) == null) {
            throw refused("is an ID token without roles; send the access token");
        }
        Instant now = clock.instant();
        Date notBefore = claims.getNotBeforeTime();
        if (notBefore != null && now.plus(CLOCK_SKEW_MAX).isBefore(notBefore.toInstant())) {
            throw refused("is not valid yet");
        }
        if (claims.getExpirationTime() == null) {
            throw refused("has no expiry time (claim exp)");
        }
        Instant end = claims.getExpirationTime().toInstant().plus(CLOCK_SKEW_MAX);
        if (!now.isBefore(end)) {
            throw refused("has expired; sign in again for a new one");
        }
        List<String> providerRoles = providerRoles(claims);
        Set<String> granted =
                providerRoles.stream().flatMap(role -> rolesOf(role).stream()).collect(Collectors.toSet());
        return Identity.ofName(user(claims), granted, validRoleNames(providerRoles), end);
    }

    /** Does not check the signature. */
    private boolean hasValidClaims(JWT jwt) {
        try {
            return identity(jwt.getJWTClaimsSet()) != null;
        } catch (BrokerException | ParseException e) {
            return false;
        }
    }

    private String user(JWTClaimsSet claims) {
        if (!(claim(claims.getClaims(), config.userClaim()) instanceof String name)) {
            throw refused("has no user (claim %s)".formatted(config.userClaim()));
        }
        try {
            return Subject.requireValidName("user", name);
        } catch (BrokerException e) {
            throw refused("has an invalid user name (claim %s)".formatted(config.userClaim()));
        }
    }

    /** A string holds one role if it is mapped as a whole, because some providers write a single group that way. */
    private List<String> providerRoles(JWTClaimsSet claims) {
        Object found = claim(claims.getClaims(), config.rolesClaim());
        if (found instanceof String text) {
            return config.roles().rolesOf(text).isEmpty() ? List.of(text.trim().split("\\s+")) : List.of(text);
        }
        return found instanceof Collection<?> list
                ? list.stream()
                        .filter(String.class::isInstance)
                        .map(String.class::cast)
                        .toList()
                : List.of();
    }

    /** Returns the names that a deny rule can refer to. */
    private static Set<String> validRoleNames(List<String> names) {
        Set<String> roles = new LinkedHashSet<>();
        names.forEach(name -> {
            try {
                roles.add(Subject.requireValidName("role", name));
            } catch (BrokerException e) {
                // Skip the invalid name instead of rejecting the token, because the role may be meant for another
                // application.
                return;
            }
        });
        return roles;
    }

    /**
     * Looks up a claim, and returns null if it is absent. A dot in the path is either part of a name, as in
     * {@code https://example.com/roles}, or selects a nested object, as in {@code realm_access.roles}. The longest name
     * is tried first.
     */
    private static Object claim(Map<?, ?> claims, String path) {
        Object found = claims.get(path);
        for (int dot = path.lastIndexOf('.'); found == null && dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = claim(nested, path.substring(dot + 1));
            }
        }
        return found;
    }

    private static BrokerException malformed() {
        return refused("is neither an mq token nor a signed JWT");
    }

    /** Creates an authentication error. The text must not reveal any of the token's content. */
    private static BrokerException refused(String text) {
        return BrokerException.of(Reason.UNAUTHENTICATED, "the token " + text);
    }

    @Override
    public void close() {
        keys.close();
        http.close();
    }
}
