package io.mq.ejb.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.mq.core.access.Subject;
import io.mq.core.config.Configuration;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.Identity;
import io.mq.core.session.OtherUsers;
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
import java.util.stream.Stream;

/**
 * Users of a single sign-on, as its tokens (RFC 7519) tell of them: who they are, which roles they have, and until when.
 *
 * <p>Safe for use by any thread.
 */
public final class JwtUsers implements OtherUsers, Closeable {

    /** How far the clocks of the single sign-on and of this node may be apart. */
    private static final Duration CLOCKS_APART_MAX = Duration.ofSeconds(30);

    /** For one whole response of the provider. Short, because calls with an unknown key wait for it. */
    private static final Duration KEYS_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration KEYS_RELOAD_INTERVAL = Duration.ofSeconds(2);

    private final JwtConfig config;
    private final ProviderKeys keys;
    private final OtherUsers passwords;
    private final InstantSource clock;

    /** @param keys closed with this */
    JwtUsers(JwtConfig config, ProviderKeys keys, OtherUsers passwords, InstantSource clock) {
        this.config = config;
        this.keys = keys;
        this.passwords = passwords;
        this.clock = clock;
    }

    /**
     * Empty where no single sign-on is configured.
     *
     * @param passwords who knows users that come with a password
     */
    public static Optional<JwtUsers> from(Configuration configuration, OtherUsers passwords) {
        return JwtConfig.from(configuration)
                .map(config -> new JwtUsers(
                        config,
                        ProviderKeys.start(config.keys(), KEYS_TIMEOUT, KEYS_RELOAD_INTERVAL),
                        passwords,
                        InstantSource.system()));
    }

    /** What keeps users out, for people; empty while all is well. */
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

    /** Refuses a token without a signature ("alg": "none"). */
    private static SignedJWT parse(String token) {
        try {
            return SignedJWT.parse(token);
        } catch (ParseException | RuntimeException e) {
            // Nimbus throws a NullPointerException for a header that is JSON's null.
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
                        ? "is signed by a key, or in a way, that its single sign-on does not have"
                        : "has a signature that is not by its key");
    }

    private Identity identity(JWTClaimsSet claims) {
        if (!config.issuer().equals(claims.getIssuer())) {
            throw refused("is not by the issuer that mq.access.jwt.issuer names");
        }
        if (!claims.getAudience().contains(config.audience())) {
            throw refused("is for others than mq.access.jwt.audience names");
        }
        Instant now = clock.instant();
        Date notBefore = claims.getNotBeforeTime();
        if (notBefore != null && now.plus(CLOCKS_APART_MAX).isBefore(notBefore.toInstant())) {
            throw refused("is not valid yet");
        }
        if (claims.getExpirationTime() == null) {
            throw refused("has no end (claim exp)");
        }
        Instant end = claims.getExpirationTime().toInstant().plus(CLOCKS_APART_MAX);
        if (!now.isBefore(end)) {
            throw refused("has ended; sign in again for a new one");
        }
        return Identity.ofName(user(claims), roles(claims), end);
    }

    private String user(JWTClaimsSet claims) {
        if (!(claim(claims.getClaims(), config.userClaim()) instanceof String name)) {
            throw refused("has no user (claim %s)".formatted(config.userClaim()));
        }
        try {
            return Subject.requireValidName("user", name);
        } catch (BrokerException e) {
            throw refused("names no user that there can be (claim %s)".formatted(config.userClaim()));
        }
    }

    /** Names that no role can have count for nothing. */
    private Set<String> roles(JWTClaimsSet claims) {
        Object found = claim(claims.getClaims(), config.rolesClaim());
        Stream<?> names = found instanceof Collection<?> list
                ? list.stream()
                : found instanceof String words ? Stream.of(words.trim().split("\\s+")) : Stream.empty();
        Set<String> roles = new LinkedHashSet<>();
        names.filter(String.class::isInstance).map(String.class::cast).forEach(name -> {
            try {
                roles.add(Subject.requireValidName("role", name));
            } catch (BrokerException e) {
                // Others' roles may be called anything.
                return;
            }
        });
        return roles;
    }

    /**
     * Finds a claim; null if there is none. A dot either belongs to a name, as in {@code https://example.com/roles}, or leads
     * into a nested object, as in {@code realm_access.roles}. The longest name is tried first.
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
        return refused("is neither one of mq's own nor a signed JWT");
    }

    /** Without a word of what the token has. */
    private static BrokerException refused(String text) {
        return BrokerException.of(Reason.UNAUTHENTICATED, "the token " + text);
    }

    @Override
    public void close() {
        keys.close();
    }
}
