package io.mq.core.access;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The user who makes a call, with the attributes that authorization needs.
 *
 * @param name empty for an anonymous caller
 * @param limits the permissions that the caller's API token is restricted to; empty if unrestricted
 * @param denyOnlyRoles further roles whose deny rules apply, but which allow nothing
 */
public record Caller(String name, Set<String> roles, List<Permission> limits, Set<String> denyOnlyRoles) {

    public static final Caller UNKNOWN = new Caller("", Set.of(), List.of());

    public Caller {
        roles = Set.copyOf(roles);
        limits = List.copyOf(limits);
        denyOnlyRoles = Set.copyOf(denyOnlyRoles);
    }

    public Caller(String name, Set<String> roles, List<Permission> limits) {
        this(name, roles, limits, Set.of());
    }

    /** Returns a user of mq who has signed in with a password. */
    public static Caller of(User user) {
        return new Caller(user.name(), user.roles(), List.of());
    }

    /** Adds the roles of the mq user with the same name to a caller from a certificate or an identity provider. */
    public Caller withRolesOf(Optional<User> account) {
        Set<String> all = new HashSet<>(roles);
        account.ifPresent(user -> all.addAll(user.roles()));
        return new Caller(name, all, limits, denyOnlyRoles);
    }

    public boolean isKnown() {
        return !name.isEmpty();
    }
}
