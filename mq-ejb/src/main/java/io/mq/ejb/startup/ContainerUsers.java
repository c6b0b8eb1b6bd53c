package io.mq.ejb.startup;

import io.mq.core.access.Subject;
import io.mq.core.session.Identity;
import io.mq.core.session.OtherUsers;
import jakarta.enterprise.concurrent.ContextService;
import jakarta.enterprise.inject.Instance;
import jakarta.security.enterprise.credential.UsernamePasswordCredential;
import jakarta.security.enterprise.identitystore.CredentialValidationResult;
import jakarta.security.enterprise.identitystore.CredentialValidationResult.Status;
import jakarta.security.enterprise.identitystore.IdentityStore;
import jakarta.security.enterprise.identitystore.IdentityStoreHandler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/** Users of the Jakarta EE identity stores in the application; their groups are roles here. */
final class ContainerUsers implements OtherUsers {

    /** A store does not tell when somebody is gone: an open call of theirs ends by then at the latest. */
    private static final Duration LIFETIME = Duration.ofDays(1);

    private final IdentityStoreHandler stores;
    private final InstantSource clock;

    private ContainerUsers(IdentityStoreHandler stores, InstantSource clock) {
        this.stores = stores;
        this.clock = clock;
    }

    /**
     * Must be called on a thread of the container. Passwords are checked on a thread of mq, where the handler and the stores find
     * neither JNDI nor CDI unless this thread's context is carried over.
     */
    @SuppressWarnings("BanJNDI") // A constant name; injection would start the service on nodes without stores too.
    static OtherUsers lookUp(Instance<Object> beans, InstantSource clock) {
        // The container offers a handler even if the application has no store.
        if (beans.select(IdentityStore.class).isUnsatisfied()) {
            return NONE;
        }
        try {
            ContextService context = InitialContext.doLookup("java:comp/DefaultContextService");
            IdentityStoreHandler handler =
                    beans.select(IdentityStoreHandler.class).get();
            return new ContainerUsers(context.createContextualProxy(handler, IdentityStoreHandler.class), clock);
        } catch (NamingException e) {
            throw new IllegalStateException("the container has no default ContextService", e);
        }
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
