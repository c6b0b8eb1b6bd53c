package io.mq.core.access;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * An API token, which gives a program all or some of its owner's permissions until the token expires.
 *
 * @param id a prefix of the hash, which identifies the token without revealing the secret
 * @param hash the SHA-256 hash of the secret; the secret itself is never stored
 * @param label a name chosen by the owner
 * @param limits the permissions that the token is restricted to; empty for all of the owner's permissions
 * @param providerRoles the roles that an identity provider gave the owner who created the token. Only their deny rules
 *     apply, because mq would not learn that the provider has withdrawn a role.
 * @param isSession whether the token stands in for its owner's password during a console session
 * @param creator the user who created the token; empty if anonymous, or if the upgrade to 0.7.0 had not finished
 */
public record AccessToken(
        String id,
        String hash,
        String owner,
        String label,
        Instant createdAt,
        Optional<Instant> end,
        List<Permission> limits,
        Set<String> providerRoles,
        boolean isSession,
        Optional<String> creator) {

    /** The prefix of every token secret, which lets people and secret scanners recognize a token. */
    public static final String PREFIX = "mq_";

    private static final int SECRET_BYTES = 32;
    private static final int ID_CHARS = 16;

    private static final String HASH = "hash";
    private static final String OWNER = "owner";
    private static final String LABEL = "label";
    private static final String CREATED_AT = "created_at";
    private static final String END = "end";
    private static final String LIMITS = "limits";
    private static final String PROVIDER_ROLES = "provider_roles";
    private static final String SESSION = "session";
    private static final String CREATOR = "creator";

    public AccessToken {
        limits = List.copyOf(limits);
        providerRoles = Set.copyOf(providerRoles);
    }

    public static String newSecret(RandomGenerator random) {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** @throws BrokerException {@link Reason#INVALID_FIELD} if the list of limits is too long to store */
    public static AccessToken of(
            String secret,
            String owner,
            String label,
            Instant createdAt,
            Optional<Instant> end,
            List<Permission> limits) {
        String hash = hash(secret);
        if (format(limits).length() > AccessEntry.TEXT_CHARS_MAX) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "limits: %d are too many for a token; use prefixes instead".formatted(limits.size()),
                    Map.of("field", "limits"));
        }
        return new AccessToken(
                hash.substring(0, ID_CHARS),
                hash,
                owner,
                label,
                createdAt,
                end,
                limits,
                Set.of(),
                false,
                Optional.empty());
    }

    public AccessToken withProviderRoles(Set<String> roles) {
        return new AccessToken(id, hash, owner, label, createdAt, end, limits, roles, isSession, creator);
    }

    public AccessToken withSession(boolean session) {
        return new AccessToken(id, hash, owner, label, createdAt, end, limits, providerRoles, session, creator);
    }

    public AccessToken withCreator(Optional<String> user) {
        return new AccessToken(id, hash, owner, label, createdAt, end, limits, providerRoles, isSession, user);
    }

    /** Returns the id of a token that is given by its id or its secret. */
    public static String idOf(String idOrSecret) {
        return idOrSecret.startsWith(PREFIX) ? hash(idOrSecret).substring(0, ID_CHARS) : idOrSecret;
    }

    public static String hash(String secret) {
        byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(Sha256.newDigest().digest(bytes));
    }

    public boolean hasExpired(Instant now) {
        return end.isPresent() && !now.isBefore(end.get());
    }

    public AccessEntry toEntry() {
        Map<String, String> fields = new HashMap<>();
        fields.put(HASH, hash);
        fields.put(OWNER, owner);
        fields.put(LABEL, label);
        fields.put(CREATED_AT, Long.toString(createdAt.toEpochMilli()));
        end.ifPresent(time -> fields.put(END, Long.toString(time.toEpochMilli())));
        fields.put(LIMITS, format(limits));
        if (!providerRoles.isEmpty()) {
            fields.put(PROVIDER_ROLES, String.join("\n", new TreeSet<>(providerRoles)));
        }
        if (isSession) {
            fields.put(SESSION, "true");
        }
        creator.ifPresent(user -> fields.put(CREATOR, user));
        return AccessEntry.of(AccessEntry.Type.TOKEN, id, fields);
    }

    private static String format(List<Permission> limits) {
        return limits.stream().map(Permission::toString).collect(Collectors.joining("\n"));
    }

    public static AccessToken of(AccessEntry entry) {
        Map<String, String> fields = entry.fields();
        return new AccessToken(
                entry.key().name(),
                fields.get(HASH),
                fields.get(OWNER),
                fields.get(LABEL),
                time(fields.get(CREATED_AT)),
                Optional.ofNullable(fields.get(END)).map(AccessToken::time),
                fields.get(LIMITS).lines().map(Permission::parse).toList(),
                fields.getOrDefault(PROVIDER_ROLES, "").lines().collect(Collectors.toSet()),
                fields.containsKey(SESSION),
                Optional.ofNullable(fields.get(CREATOR)));
    }

    private static Instant time(String millis) {
        return Instant.ofEpochMilli(Long.parseLong(millis));
    }
}
