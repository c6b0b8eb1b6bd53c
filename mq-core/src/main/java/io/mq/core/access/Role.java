package io.mq.core.access;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The built-in roles. Rules can extend or restrict a built-in role, and a rule for any other role name defines a custom
 * role.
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
