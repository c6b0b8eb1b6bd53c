package io.mq.core.access;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A user account that is stored in mq.
 *
 * @param passwordHash created by {@link Passwords}; empty for a user who signs in only with a certificate or token
 * @param scram the verifier of the same password; empty if that was set without SCRAM
 * @param origin the id of the {@code mq secure} run that created this user as an administrator; empty for other users.
 *     That command leaves the user in a file for the node to import, and the id tells the node whether it has already
 *     imported the file
 */
public record User(
        String name, Optional<String> passwordHash, Optional<ScramVerifier> scram, Set<String> roles, String origin) {

    static final String PASSWORD = "password";
    static final String SCRAM = "scram";
    private static final String ROLES = "roles";
    private static final String ORIGIN = "origin";

    public User {
        roles = Set.copyOf(roles);
    }

    public User(String name, Optional<String> passwordHash, Set<String> roles, String origin) {
        this(name, passwordHash, Optional.empty(), roles, origin);
    }

    public User withRoles(Set<String> newRoles) {
        return new User(name, passwordHash, scram, newRoles, origin);
    }

    public AccessEntry toEntry() {
        return change(name, passwordHash, scram, Optional.of(roles))
                .with(AccessEntry.of(AccessEntry.Type.USER, name, Map.of(ORIGIN, origin)));
    }

    /** Creates an entry for updating a user. It contains only the attributes that are present. */
    public static AccessEntry change(
            String name, Optional<String> passwordHash, Optional<ScramVerifier> scram, Optional<Set<String>> roles) {
        Map<String, String> fields = new HashMap<>();
        passwordHash.ifPresent(hash -> fields.put(PASSWORD, hash));
        scram.ifPresent(verifier -> fields.put(SCRAM, verifier.text()));
        roles.ifPresent(names -> fields.put(ROLES, String.join(",", new TreeSet<>(names))));
        return AccessEntry.of(AccessEntry.Type.USER, name, fields);
    }

    public static boolean setsRoles(AccessEntry change) {
        return change.fields().containsKey(ROLES);
    }

    public static User of(AccessEntry entry) {
        String roles = entry.fields().getOrDefault(ROLES, "");
        return new User(
                entry.key().name(),
                Optional.ofNullable(entry.fields().get(PASSWORD)),
                Optional.ofNullable(entry.fields().get(SCRAM)).map(ScramVerifier::new),
                roles.isEmpty() ? Set.of() : Set.copyOf(List.of(roles.split(",", -1))),
                entry.fields().getOrDefault(ORIGIN, ""));
    }

    /** Omits the password hash, which must not appear in logs. */
    @Override
    public String toString() {
        return "user %s %s".formatted(name, new TreeSet<>(roles));
    }
}
