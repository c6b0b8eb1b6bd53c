package io.mq.ejb.startup;

import io.mq.core.access.Subject;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.Identity;
import jakarta.security.enterprise.credential.UsernamePasswordCredential;
import jakarta.security.enterprise.identitystore.CredentialValidationResult;
import jakarta.security.enterprise.identitystore.CredentialValidationResult.Status;
import jakarta.security.enterprise.identitystore.IdentityStoreHandler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Authenticates users against the application's Jakarta EE identity stores. A user's groups become mq roles. */
final class ContainerUsers implements ExternalUsers {

    /**
     * How long an authentication stays valid. An identity store does not notify mq when a user is deleted, so this
     * limits how long a deleted user's open calls continue.
     */
    private static final Duration LIFETIME = Duration.ofDays(1);

    private final IdentityStoreHandler stores;
    private final InstantSource clock;

    ContainerUsers(IdentityStoreHandler stores, InstantSource clock) {
        this.stores = stores;
        this.clock = clock;
    }

    @Override
    public Optional<Identity> find(String user, char[] password) {
        CredentialValidationResult result = stores.validate(new UsernamePasswordCredential(user, new String(password)));
        if (result.getStatus() != Status.VALID) {
            return Optional.empty();
        }
        String name =
                Subject.requireValidName("name", result.getCallerPrincipal().getName());
        return Optional.of(
                Identity.ofName(name, result.getCallerGroups(), clock.instant().plus(LIFETIME)));
    }

    @Override
    public CompletableFuture<Identity> verify(String token) {
        return NONE.verify(token);
    }
}
