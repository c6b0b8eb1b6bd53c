package io.mq.core.access;

import java.util.List;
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

    public boolean isKnown() {
        return !name.isEmpty();
    }
}
