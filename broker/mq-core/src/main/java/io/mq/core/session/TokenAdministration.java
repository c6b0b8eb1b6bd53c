package io.mq.core.session;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Caller;
import io.mq.core.access.Permission;
import io.mq.core.access.Subject;
import io.mq.core.broker.AccessEntries;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.session.auth.Identity;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Manages API tokens and console sessions on behalf of one caller. An administrator may manage all of them, and other users
 * only their own. Thread-safe and non-blocking.
 */
public final class TokenAdministration {

    private static final Duration LIFETIME_MIN = Duration.ofSeconds(1);

    private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

    private static final Duration SESSION_LIFETIME_MAX = Duration.ofHours(12);

    /** mq does not learn that a provider has disabled an account, so the tokens of its user must end by themselves. */
    private static final Duration PROVIDER_USER_LIFETIME_MAX = Duration.ofDays(30);

    /** Creating a token removes up to this many expired tokens, so that expired tokens cannot accumulate. */
    private static final int EXPIRED_TOKENS_REMOVED_MAX = 100;

    private final Authorizer authorizer;
    private final AccessChanges changes;
    private final AccessEntries entries;
    private final TokenLimit tokenLimit;
    private final InstantSource clock;
    private final RandomGenerator random;

    /**
     * A newly created token with its secret.
     *
     * @param secret the value that clients send with calls; it is not stored and cannot be retrieved later
     */
    public record NewToken(AccessToken token, String secret) {}

    TokenAdministration(
            Authorizer authorizer,
            AccessChanges changes,
            AccessEntries entries,
            TokenLimit tokenLimit,
            InstantSource clock,
            RandomGenerator random) {
        this.authorizer = authorizer;
        this.changes = changes;
        this.entries = entries;
        this.tokenLimit = tokenLimit;
        this.clock = clock;
        this.random = random;
    }

    /** Returns all tokens for an administrator, and otherwise the caller's own tokens. */
    public List<AccessToken> list() {
        String caller = authorizer.caller().name();
        boolean isAll = authorizer.isAdministrator();
        if (!isAll) {
            authorizer.requireAdministratorOr(caller);
        }
        return entries.policy().tokens().stream()
                .filter(token -> isAll || token.owner().equals(caller))
                .toList();
    }

    /**
     * @param owner empty for the caller
     * @param lifetime empty for the longest that the caller may choose, which is usually unlimited
     */
    public CompletableFuture<NewToken> create(
            Optional<String> owner, String label, Optional<Duration> lifetime, List<Permission> limits) {
        return create(owner, label, lifetime, limits, false);
    }

    /** @param isSession see {@link AccessToken#isSession} */
    public CompletableFuture<NewToken> create(
            Optional<String> owner,
            String label,
            Optional<Duration> lifetime,
            List<Permission> limits,
            boolean isSession) {
        String name = owner.map(Subject::normalized)
                .orElseGet(() -> authorizer.caller().name());
        authorizer.requireAdministratorOr(name);
        if (entries.policy().user(name).isEmpty()) {
            throw AccessChanges.userNotFound(
                    name,
                    " in mq, and only mq's users can own tokens. The token gets the roles of that user, not those from a provider. An administrator can run: mq user add %s --without-password --role ROLE"
                            .formatted(AccessChanges.shellWord(name)));
        }
        String validLabel = Subject.requireValidName("label", label);
        Instant now = Instant.ofEpochMilli(clock.millis());
        if (lifetime.filter(span -> span.compareTo(LIFETIME_MIN) < 0 || span.compareTo(LIFETIME_MAX) > 0)
                .isPresent()) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "a token's lifetime must be from 1 second to 100 years, found " + lifetime.get(),
                    Map.of("field", "expiresIn"));
        }
        limits.forEach(Permission::requireGrantable);
        if (isSession) {
            requireOwnSession(name, lifetime.orElse(LIFETIME_MAX));
        }
        String secret = AccessToken.newSecret(random);
        AccessToken token = AccessToken.of(secret, name, validLabel, now, endOfToken(name, now, lifetime), limits)
                .withCreator(Optional.of(authorizer.caller())
                        .filter(caller -> caller.isKnown() && entries.supportsTokenCreators())
                        .map(Caller::name))
                .withProviderRoles(providerRolesOf(name))
                .withSession(isSession);
        if (!authorizer.isAdministrator()) {
            tokenLimit.requireRoomFor(token);
        }
        return removeExpiredTokens(now)
                .thenCompose(removed -> changes.submit(
                        "token %s of %s".formatted(token.id(), name),
                        EditAccessEntryCommand.of(Action.PUT, token.toEntry()),
                        () -> {}))
                .thenApply(done -> new NewToken(token, secret));
    }

    /** Returns the caller's roles that come from an identity provider, or none if the caller is not this user. */
    private Set<String> providerRolesOf(String user) {
        return authorizer.identity() instanceof Identity.Named named
                        && named.name().equals(user)
                ? named.providerRoles()
                : Set.of();
    }

    /** Keeps callers from prolonging their own access by creating a token. A console session stands for a password. */
    private Optional<Instant> endOfToken(String owner, Instant now, Optional<Duration> lifetime) {
        Identity identity = authorizer.identity();
        if (identity instanceof Identity.Named && !authorizer.isAdministrator()) {
            Duration span = lifetime.orElse(PROVIDER_USER_LIFETIME_MAX);
            if (span.compareTo(PROVIDER_USER_LIFETIME_MAX) > 0) {
                throw Bounds.invalid(
                        "expiresIn",
                        "must be at most %dd, because the token would outlive your account at the identity provider; an administrator can create a longer one for you"
                                .formatted(PROVIDER_USER_LIFETIME_MAX.toDays()));
            }
            return Optional.of(now.plus(span));
        }
        Optional<Instant> parentEnd = identity instanceof Identity.Token token
                ? entries.policy()
                        .token(token.id())
                        .filter(parent -> !parent.isSession() && parent.owner().equals(owner))
                        .flatMap(AccessToken::end)
                : Optional.empty();
        return Stream.concat(lifetime.map(now::plus).stream(), parentEnd.stream())
                .min(Instant::compareTo);
    }

    /** Schedules outlive a session, so it must not be a way to hand out or prolong access. */
    private void requireOwnSession(String owner, Duration lifetime) {
        if (!owner.equals(authorizer.caller().name())
                || authorizer.identity() instanceof Identity.Token
                || lifetime.compareTo(SESSION_LIFETIME_MAX) > 0) {
            throw Bounds.invalid(
                    "session",
                    "needs the owner to sign in without an API token, and a lifetime of at most 12h; omit it to create an API token");
        }
    }

    private CompletableFuture<Void> removeExpiredTokens(Instant now) {
        return CompletableFuture.allOf(entries.policy()
                .unsortedTokens()
                .filter(token -> token.hasExpired(now))
                .limit(EXPIRED_TOKENS_REMOVED_MAX)
                .map(token -> entries.delete(new AccessEntry.Key(AccessEntry.Type.TOKEN, token.id())))
                .toArray(CompletableFuture[]::new));
    }

    /** Deletes a token. A caller may always delete the token that they signed in with, in order to sign out. */
    public CompletableFuture<Void> delete(String idOrSecret) {
        String id = AccessToken.idOf(idOrSecret);
        Optional<String> owner = entries.policy().token(id).map(AccessToken::owner);
        // Treat an unknown token like another user's token, so that the error does not reveal which ids exist.
        if (owner.isEmpty() || !owner.get().equals(authorizer.caller().name())) {
            authorizer.requireAdministrator();
        } else if (!authorizer.identity().equals(new Identity.Token(id))) {
            authorizer.requireAdministratorOr(owner.get());
        }
        return changes.delete(
                new AccessEntry.Key(AccessEntry.Type.TOKEN, id),
                () -> BrokerException.of(
                        Reason.TOKEN_NOT_FOUND, "there is no token with this id; list the tokens to see their ids"));
    }
}
