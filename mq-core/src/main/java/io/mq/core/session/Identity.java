package io.mq.core.session;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Caller;
import io.mq.core.access.User;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Who somebody has shown to be. It lasts for as long as what they have shown it by. */
public sealed interface Identity {

    /** Somebody who has shown nothing. */
    Identity NOBODY = new Nobody();

    /** The caller as users and tokens are now; empty where what they came with is not good any more. */
    Optional<Caller> caller(AccessPolicy policy, Instant now);

    /** Of somebody who knew a password. */
    static Identity ofPassword(String name, String hash) {
        return new Password(name, hash);
    }

    static Identity ofToken(AccessToken token) {
        return new Token(token.id());
    }

    /**
     * Of somebody for whom a single sign-on or an identity store vouches.
     *
     * @param roles that those say; what mq has of a user of this name comes to it
     * @param end until when they do
     */
    static Identity ofName(String name, Set<String> roles, Instant end) {
        return new Named(name, roles, end);
    }

    record Nobody() implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            return Optional.of(Caller.UNKNOWN);
        }
    }

    /** A user whom another node has found to be who they say; it ends their calls where that changes. */
    record Known(String name) implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            return policy.user(name).map(user -> new Caller(name, user.roles(), List.of()));
        }
    }

    /** Lasts until the user has another password. */
    record Password(String name, String hash) implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            return policy.user(name)
                    .filter(user -> user.passwordHash().equals(Optional.of(hash)))
                    .map(user -> new Caller(name, user.roles(), List.of()));
        }
    }

    record Token(String id) implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            return policy.token(id)
                    .filter(token -> !token.hasEnded(now))
                    .flatMap(token -> policy.user(token.owner()).map(owner -> caller(owner, token)));
        }

        private static Caller caller(User owner, AccessToken token) {
            return new Caller(owner.name(), owner.roles(), token.limits());
        }
    }

    /** Of a client's certificate, which is made for a user of mq and so stands for one with a password, too. */
    record Certified(String name, Instant end) implements Identity {

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            Set<String> roles = policy.user(name).map(User::roles).orElse(Set.of());
            return now.isBefore(end) ? Optional.of(new Caller(name, roles, List.of())) : Optional.empty();
        }
    }

    /**
     * Others give out these names, and none stands for a user who has a password here. To leave out that user's roles would
     * not do: rules, tokens and the right to change the password go by the name.
     */
    record Named(String name, Set<String> roles, Instant end) implements Identity {

        public Named {
            roles = Set.copyOf(roles);
        }

        boolean isNameTaken(AccessPolicy policy) {
            return policy.user(name).flatMap(User::passwordHash).isPresent();
        }

        @Override
        public Optional<Caller> caller(AccessPolicy policy, Instant now) {
            if (!now.isBefore(end) || isNameTaken(policy)) {
                return Optional.empty();
            }
            Set<String> all = new HashSet<>(roles);
            policy.user(name).ifPresent(user -> all.addAll(user.roles()));
            return Optional.of(new Caller(name, all, List.of()));
        }
    }
}
