package io.mq.core.session.auth;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessToken;
import io.mq.core.error.BrokerException;
import io.mq.core.session.auth.AuthorizationHeader.Basic;
import io.mq.core.session.auth.AuthorizationHeader.Bearer;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the identity for an {@code authorization} header.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class HeaderSignIns {

    private final AccessPolicy policy;
    private final InstantSource clock;
    private final PasswordChecks passwords;
    private final ExternalUsers externalUsers;
    private final VerifiedHeaderCache cache;

    public HeaderSignIns(
            AccessPolicy policy,
            InstantSource clock,
            PasswordChecks passwords,
            ExternalUsers externalUsers,
            VerifiedHeaderCache cache) {
        this.policy = policy;
        this.clock = clock;
        this.passwords = passwords;
        this.externalUsers = externalUsers;
        this.cache = cache;
    }

    /** @throws BrokerException if the header is refused at once; later refusals fail the future */
    public CompletableFuture<Identity> identify(String header, String address, ProvenPasswords connection) {
        VerifiedHeaderCache.Key key = cache.keyOf(header);
        Optional<Identity> cached = cache.find(key).filter(this::isValid);
        boolean isProven = connection.contains(address, key);
        if (cached.isPresent() && (isProven || AuthorizationHeader.isBearer(header))) {
            return CompletableFuture.completedFuture(cached.get());
        }
        return switch (AuthorizationHeader.parse(header)) {
            case Bearer bearer -> cache(key, verify(bearer));
            case Basic basic when isProven -> cache(key, passwords.checkAgain(basic, address));
            case Basic basic -> {
                // A proxy may put a guesser's requests on the application's connection, where the right guess would
                // pass.
                connection.remove(address, basic.user());
                CompletableFuture<Identity> identity = cached.isPresent() && passwords.admitCached(basic, address)
                        ? CompletableFuture.completedFuture(cached.get())
                        : cache(key, passwords.check(basic, address));
                yield identity.thenApply(signedIn -> {
                    connection.add(address, basic.user(), key);
                    return signedIn;
                });
            }
        };
    }

    private CompletableFuture<Identity> cache(VerifiedHeaderCache.Key key, CompletableFuture<Identity> check) {
        return check.thenApply(identity -> {
            cache.add(key, identity);
            return identity;
        });
    }

    private CompletableFuture<Identity> verify(Bearer bearer) {
        return bearer.token().startsWith(AccessToken.PREFIX)
                ? CompletableFuture.completedFuture(ofToken(bearer.token()))
                : externalUsers.verify(bearer.token());
    }

    private boolean isValid(Identity identity) {
        return identity.caller(policy, clock.instant()).isPresent();
    }

    private Identity ofToken(String token) {
        String hash = AccessToken.hash(token);
        return findToken(hash)
                .orElseThrow(() -> AuthorizationHeader.unknownToken()
                        .unless(() -> findToken(hash).isPresent()));
    }

    private Optional<Identity> findToken(String hash) {
        return policy.tokenByHash(hash).map(Identity::ofToken).filter(this::isValid);
    }
}
