package io.mq.ejb.startup;

import io.mq.core.access.Subject;
import io.mq.core.session.Identity;
import io.mq.core.session.OtherUsers;
import jakarta.security.enterprise.credential.UsernamePasswordCredential;
import jakarta.security.enterprise.identitystore.CredentialValidationResult;
import jakarta.security.enterprise.identitystore.CredentialValidationResult.Status;
import jakarta.security.enterprise.identitystore.IdentityStoreHandler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Users of the Jakarta EE identity stores in the application; their groups are roles here. */
final class ContainerUsers implements OtherUsers {

    /** A store does not tell when somebody is gone: an open call of theirs ends by then at the latest. */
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
