package io.mq.core.access;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The built-in roles and their default permissions. Access rules can extend or restrict these permissions. A custom
 * role needs no declaration: it exists as soon as a rule names it.
 */
public enum Role {
    ADMIN("all topic:*", "all group:*", "all cluster"),
    OPERATOR("describe,create,alter,delete topic:*", "describe,delete,seek group:*", "describe,alter cluster"),
    PUBLISHER("publish topic:*"),
    CONSUMER("consume topic:*", "consume group:*"),
    VIEWER("describe topic:*", "describe group:*", "describe cluster");

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<Permission> permissions;

    Role(String... permissions) {
        this.permissions = Arrays.stream(permissions).map(Permission::parse).toList();
    }

    public List<Permission> permissions() {
        return permissions;
    }

    static Optional<Role> find(String name) {
        return Arrays.stream(values())
                .filter(role -> role.toString().equals(name))
                .findFirst();
    }

    /** Returns the role name as it appears in a user's roles. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
