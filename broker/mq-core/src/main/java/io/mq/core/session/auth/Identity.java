package io.mq.core.session.auth;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Caller;
import io.mq.core.access.User;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The result of authenticating a caller. An identity stays valid only as long as its credentials do. */
public sealed interface Identity {

    /** The identity of an anonymous caller. */
    Identity NOBODY = new Nobody();

    /**
     * Resolves this identity against the current users and tokens. Returns empty if the credentials are no longer
     * valid.
     */
    Optional<Caller> caller(AccessPolicy policy, Instant now);

    /** Says why {@link #caller} is empty, and what to do. */
    static String whyInvalid(Identity identity, AccessPolicy policy) {
        String name =
                identity instanceof Named named ? named.name() : identity instanceof Certified own ? own.name() : "";
        return policy.isDeleted(name)
                ? "the user '%s' was deleted; ask an administrator to add it again".formatted(name)
                : "the password, token or certificate of this call is no longer valid; sign in again";
    }

    /** Returns the identity of a user who signed in with a password. */
    static Identity ofPassword(String name, String hash) {
        return new Password(name, hash);
    }

    static Identity ofToken(AccessToken token) {
        return new Token(token.id());
    }

    /**
     * Returns the identity of a user who was authenticated by a single sign-on provider or an identity store.
     *
     * @param roles the roles from the provider; the roles of an mq user with the same name are added to them
     * @param end the time at which the identity expires
     */
    static Identity ofName(String name, Set<String> roles, Instant end) {
        return ofName(name, roles, Set.of(), end);
    }

    /** @param denyOnlyRoles further roles from the provider, whose deny rules apply but which allow nothing */
    static Identity ofName(String name, Set<String> roles, Set<String> denyOnlyRoles, Instant end) {
        return new Named(name, roles, denyOnlyRoles, end);
    }

    record Nobody() implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            return Optional.of(Caller.UNKNOWN);
        }
    }

    /**
     * A user who was authenticated by another node. That node ends the user's streams if the credentials become
     * invalid.
     */
    record Known(String name) implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            return policy.user(name).map(Caller::of);
        }
    }

    /** A user who signed in with a password. The identity is valid until the password changes. */
    record Password(String name, String hash) implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            return policy.user(name)
                    .filter(user -> user.passwordHash().equals(Optional.of(hash)))
                    .map(Caller::of);
        }
    }

    record Token(String id) implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            return policy.token(id).filter(token -> !token.hasExpired(now)).flatMap(policy::callerOf);
        }
    }

    /**
     * A user who signed in with a client certificate. Unlike an external identity ({@code Named}), this identity may
     * have the name of a local user with a password, because certificates are issued for mq's own users.
     */
    record Certified(String name, Instant end) implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            Optional<User> account = policy.user(name);
            return now.isBefore(end) && !policy.isDeleted(name)
                    ? Optional.of(new Caller(name, Set.of(), List.of()).withRolesOf(account))
                    : Optional.empty();
        }
    }

    /**
     * A user from an external identity provider.
     *
     * <p>The identity is invalid if a local user has the same name and has a password. Access rules, tokens and
     * password changes all identify a user by name, so the external user could otherwise take over the local account,
     * even without being given its roles.
     */
    record Named(String name, Set<String> roles, Set<String> denyOnlyRoles, Instant end) implements Identity {

        public Named {
            roles = Set.copyOf(roles);
            Set<String> others = new HashSet<>(denyOnlyRoles);
            others.removeAll(roles);
            denyOnlyRoles = Set.copyOf(others);
        }

        /** Returns every role from the provider whose deny rules apply. */
        public Set<String> providerRoles() {
            Set<String> all = new HashSet<>(roles);
            all.addAll(denyOnlyRoles);
            return all;
        }

        public boolean isNameTaken(AccessPolicy policy) {
            return policy.user(name).flatMap(User::passwordHash).isPresent();
        }

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            // Read the user first: one who is deleted meanwhile must not appear as a caller without its roles.
            Optional<User> account = policy.user(name);
            if (!now.isBefore(end) || account.flatMap(User::passwordHash).isPresent() || policy.isDeleted(name)) {
                return Optional.empty();
            }
            return Optional.of(new Caller(name, roles, List.of(), denyOnlyRoles).withRolesOf(account));
        }
    }
}
