package io.mq.core.access;

import java.util.Map;

/**
 * What remains of a deleted user. Without it, a certificate, JWT or identity store could still sign in under the name,
 * free of the user's deny rules and quota, and the user's {@link NameOwners} would pass to a user with a shorter name.
 */
public record DeletedUser(String name) {

    public AccessEntry toEntry() {
        return AccessEntry.of(AccessEntry.Type.DELETED_USER, name, Map.of());
    }
}
