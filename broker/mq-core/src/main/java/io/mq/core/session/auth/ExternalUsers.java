package io.mq.core.session.auth;

import io.mq.core.error.BrokerException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Authenticates users who are managed outside mq, by the application server's identity stores or by a single sign-on
 * provider.
 */
public interface ExternalUsers {

    /** Rejects all credentials. */
    ExternalUsers NONE = new ExternalUsers() {

        @Override
        public Optional<Identity> find(String user, char[] password) {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<Identity> verify(String token) {
            throw AuthorizationHeader.unknownToken();
        }
    };

    /**
     * Checks the password of a user who does not exist in mq. Returns empty if the user is unknown or the password is
     * wrong. May block, and may throw if the identity store fails.
     */
    Optional<Identity> find(String user, char[] password);

    /**
     * Verifies a bearer token that mq did not issue, without blocking. A rejection is either thrown or reported through
     * the future.
     *
     * @throws BrokerException {@link io.mq.core.error.Reason#UNAUTHENTICATED}, with the reason for the rejection
     */
    CompletableFuture<Identity> verify(String token);

    /** Returns the mq roles that an external role grants. The roles of an identity store need no mapping. */
    default Set<String> rolesOf(String externalRole) {
        return Set.of(externalRole);
    }
}
