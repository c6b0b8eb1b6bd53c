package io.mq.core.session;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessExplanation;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.AccessRule;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Caller;
import io.mq.core.access.Operation;
import io.mq.core.access.Permission;
import io.mq.core.access.Quota;
import io.mq.core.access.QuotaLimit;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.access.Role;
import io.mq.core.access.Subject;
import io.mq.core.access.User;
import io.mq.core.broker.AccessEntries;
import io.mq.core.command.access.Author;
import io.mq.core.command.access.EditAccessEntryCommand;
import io.mq.core.command.access.EditAccessEntryCommand.Action;
import io.mq.core.command.access.EditAccessEntryCommand.Revocation;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.session.auth.ExternalUsers;
import io.mq.core.session.auth.Identity;
import io.mq.core.session.auth.PasswordChecks;
import io.mq.core.session.auth.ScramVerifiers;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Manages users, rules, quotas and tokens on behalf of one caller. An administrator may manage all of them. Other users
 * may manage only their own password and tokens.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class AccessAdministration {

    private static final int EVENTS_DEFAULT = 100;

    /**
     * The maximum number of audit events per response. It keeps the response within the default 4 MiB message limit of
     * gRPC clients.
     */
    private static final int EVENTS_MAX = 1_000;

    /** The number of recent audit events (about 2 MB) that are searched when filtering by outcome. */
    private static final int EVENTS_SEARCHED = 10_000;

    private static final Duration LIFETIME_MIN = Duration.ofSeconds(1);

    private static final Duration LIFETIME_MAX = Duration.ofDays(36_500);

    private static final Duration SESSION_LIFETIME_MAX = Duration.ofHours(12);

    /** mq does not learn that a provider has disabled an account, so the tokens of its user must end by themselves. */
    private static final Duration PROVIDER_USER_LIFETIME_MAX = Duration.ofDays(30);

    /** Creating a token removes up to this many expired tokens, so that expired tokens cannot accumulate. */
    private static final int EXPIRED_TOKENS_REMOVED_MAX = 100;

    private final Authorizer authorizer;
    private final AuditTrail trail;
    private final AccessEntries entries;
    private final PasswordChecks passwords;
    private final ExternalUsers externalUsers;
    private final ScramVerifiers scram;
    private final TokenLimit tokenLimit;
    private final InstantSource clock;
    private final RandomGenerator random;

    /**
     * A newly created token with its secret.
     *
     * @param secret the value that clients send with calls; it is not stored and cannot be retrieved later
     */
    public record NewToken(AccessToken token, String secret) {}

    /**
     * A change of a user. What is empty stays unchanged.
     *
     * @param password also ends the user's console sessions
     * @param roles replaces all roles
     * @param revokesTokens whether to delete the user's API tokens. An administrator also deletes those that the user
     *     created for others.
     */
    public record UserChange(
            Optional<String> password,
            Optional<Set<String>> roles,
            Set<String> addedRoles,
            Set<String> removedRoles,
            boolean revokesTokens) {}

    /**
     * @param tokens present after a password change: the API tokens that stay valid, and that a revocation would delete
     * @param schedules present after a password change: the user's repeating schedules, which keep publishing
     */
    public record AlteredUser(User user, Optional<List<AccessToken>> tokens, Optional<List<String>> schedules) {}

    AccessAdministration(
            Authorizer authorizer,
            AuditTrail trail,
            AccessEntries entries,
            PasswordChecks passwords,
            ExternalUsers externalUsers,
            ScramVerifiers scram,
            TokenLimit tokenLimit,
            InstantSource clock,
            RandomGenerator random) {
        this.authorizer = authorizer;
        this.trail = trail;
        this.entries = entries;
        this.passwords = passwords;
        this.externalUsers = externalUsers;
        this.scram = scram;
        this.tokenLimit = tokenLimit;
        this.clock = clock;
        this.random = random;
    }

    private AccessPolicy policy() {
        return entries.policy();
    }

    /**
     * Applies and audits a change.
     *
     * @param check runs first, with the cluster's latest entries, and refuses the change by throwing
     */
    private CompletableFuture<Boolean> submit(String object, EditAccessEntryCommand command, Runnable check) {
        String caller = authorizer.caller().name();
        EditAccessEntryCommand authored = command.by(Optional.of(author()));
        // A token has no old values, and signing in to the console should not wait for a barrier.
        boolean needsBarrier = !entries.supportsEdits()
                || command.action() != Action.PUT
                || command.change().key().type() != AccessEntry.Type.TOKEN;
        String action = switch (command.action()) {
            case DELETE, FORGET -> "delete";
            case ALTER -> "alter";
            default -> command.change().key().type() == AccessEntry.Type.QUOTA ? "alter" : "create";
        };
        return (needsBarrier ? entries.caughtUp() : CompletableFuture.<Void>completedFuture(null))
                .thenCompose(
                        upToDate -> trail.change(caller, action, object, AccessDetails.of(command, policy()), () -> {
                            check.run();
                            return entries.edit(authored);
                        }));
    }

    private Author author() {
        Identity identity = authorizer.identity();
        Optional<AccessEntry> credential = Optional.empty();
        Optional<Caller> external = Optional.empty();
        if (identity instanceof Identity.Password user) {
            credential =
                    Optional.of(User.change(user.name(), Optional.of(user.hash()), Optional.empty(), Optional.empty()));
        } else if (identity instanceof Identity.Token token) {
            credential =
                    Optional.of(new AccessEntry(new AccessEntry.Key(AccessEntry.Type.TOKEN, token.id()), Map.of()));
        } else if (identity instanceof Identity.Named named) {
            external = Optional.of(new Caller(named.name(), named.roles(), List.of(), named.denyOnlyRoles()));
        } else if (identity instanceof Identity.Certified certified) {
            external = Optional.of(new Caller(certified.name(), Set.of(), List.of()));
        }
        return new Author(credential, external.filter(any -> isAdministrator()));
    }

    private void requireAdministrator() {
        authorizer.require(Operation.ADMINISTER, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    private boolean isAdministrator() {
        return authorizer.allows(Operation.ADMINISTER, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    /**
     * Requires the caller to be an administrator or the given user. In the second case, the caller must not have signed
     * in with a token. Otherwise the holder of a short-lived token could create a token that never expires.
     * A user who is locked out may not manage their credentials either.
     */
    private void requireAdministratorOr(String user) {
        Caller caller = authorizer.caller();
        if (!caller.isKnown()
                || !caller.name().equals(user)
                || authorizer.identity() instanceof Identity.Token
                || authorizer.isLockedOut()) {
            requireAdministrator();
        }
    }

    /** Returns the caller's roles that come from an identity provider, or none if the caller is not this user. */
    private Set<String> providerRolesOf(String user) {
        return authorizer.identity() instanceof Identity.Named named
                        && named.name().equals(user)
                ? named.providerRoles()
                : Set.of();
    }

    /** Refuses to create a credential that lacks the provider's roles, if it would escape a deny rule on one. */
    private void requireNoProviderDenial(String user, String purpose) {
        if (policy().denyRulesOf(providerRolesOf(user)).findAny().isPresent()) {
            authorizer.require(
                    Operation.ADMINISTER,
                    Kind.CLUSTER,
                    Resource.CLUSTER.name(),
                    purpose + " while a role from the identity provider has a deny rule");
        }
    }

    /** Returns all users, sorted by name. */
    public List<User> users() {
        requireAdministrator();
        return policy().users();
    }

    /** Returns the names of the deleted users, sorted. */
    public List<String> deletedUsers() {
        requireAdministrator();
        return policy().deletedUsers();
    }

    public CompletableFuture<User> createUser(String name, Optional<String> password, Set<String> roles) {
        return createUser(name, password, roles, false);
    }

    /**
     * @param password empty for a user who signs in only with a certificate or token
     * @param takesOver whether rules with {@code %u} may give the user topics and groups that are now another user's
     */
    public CompletableFuture<User> createUser(
            String name, Optional<String> password, Set<String> roles, boolean takesOver) {
        requireAdministrator();
        String valid = Subject.requireValidName("name", name);
        Set<String> validRoles = requireValidRoles(roles);
        if (policy().user(valid).isPresent()) {
            // Fail early to avoid hashing the password, which is expensive. The state machine checks again when it
            // creates the user.
            throw BrokerException.of(
                    Reason.USER_EXISTS, "user '%s' already exists".formatted(valid), Map.of("name", valid));
        }
        return hash(valid, password)
                .thenCombine(
                        scram.create(password), (hash, verifier) -> new User(valid, hash, verifier, validRoles, ""))
                .thenCompose(user -> submit(
                                user.toString(), EditAccessEntryCommand.of(Action.CREATE, user.toEntry()), () -> {
                                    validRoles.forEach(role -> requireNoNearMiss("roles", role));
                                    if (!takesOver) {
                                        requireNoTakeOver(valid);
                                    }
                                })
                        .thenApply(done -> user));
    }

    private void requireNoTakeOver(String name) {
        if (!policy().nameOwners().isAmbiguous(name)) {
            return;
        }
        entries.resources()
                .forEach(resource -> policy().displacedBy(name, resource).ifPresent(other -> {
                    throw Bounds.invalid(
                            "name",
                            "'%s' would take %s from '%s' under a rule with %%u; choose another name, or confirm with --take-over (takeOver in the API)"
                                    .formatted(name, resource, other));
                }));
    }

    /** A rule defines its role, so only a name that no rule has can be a mistake. */
    private void requireNoNearMiss(String field, String role) {
        if (policy().rulesOf(Subject.role(role)).isEmpty()) {
            Role.nearMiss(role).ifPresent(meant -> {
                throw Bounds.invalid(
                        field,
                        "has '%s', which is no role; did you mean '%s'? To define it, add a rule for it with --custom-role (customRole in the API)"
                                .formatted(role, meant));
            });
        }
    }

    private void requireNoNearMiss(Subject subject) {
        if (subject.kind() == Subject.Kind.ROLE) {
            requireNoNearMiss("role", subject.name());
        }
    }

    /** Changes the password and the roles. An empty argument leaves that attribute unchanged. */
    public CompletableFuture<User> alterUser(String user, Optional<String> password, Optional<Set<String>> roles) {
        return alterUser(user, new UserChange(password, roles, Set.of(), Set.of(), false))
                .thenApply(AlteredUser::user);
    }

    public CompletableFuture<AlteredUser> alterUser(String user, UserChange change) {
        String name = Subject.normalized(user);
        Optional<String> password = change.password();
        if (change.roles().isPresent()
                || !change.addedRoles().isEmpty()
                || !change.removedRoles().isEmpty()) {
            requireAdministrator();
        } else {
            requireAdministratorOr(name);
            if (password.isPresent()
                    && policy().user(name).flatMap(User::passwordHash).isEmpty()) {
                // The password would outlive the caller's certificate or account, and escape the provider's roles.
                authorizer.require(Operation.ADMINISTER, Kind.CLUSTER, Resource.CLUSTER.name(), "set a first password");
            }
        }
        Optional<Set<String>> roles = change.roles().map(AccessAdministration::requireValidRoles);
        Set<String> added = requireValidRoles(change.addedRoles());
        Set<String> removed = requireValidRoles(change.removedRoles());
        if (!Collections.disjoint(added, removed)) {
            throw Bounds.invalid("removeRoles", "names a role that is also added; name each role only once");
        }
        requireUser(name);
        Runnable check = () -> Stream.concat(roles.orElse(Set.of()).stream(), added.stream())
                .filter(role -> !requireUser(name).roles().contains(role))
                .forEach(role -> requireNoNearMiss("roles", role));
        boolean isAdministrator = isAdministrator();
        Revocation scope = isAdministrator ? Revocation.ALL : Revocation.OWN;
        // Send only the changed fields, because this node's copy of the other fields may be stale.
        return hash(name, password)
                .thenCombine(scram.create(password), (hash, verifier) -> User.change(name, hash, verifier, roles))
                .thenCompose(entry -> submit(
                        "user " + name,
                        EditAccessEntryCommand.alter(entry, added, removed)
                                .revoking(change.revokesTokens() ? scope : Revocation.NONE),
                        check))
                // The change is made, so the result does without the barrier if that fails.
                .thenCompose(done -> entries.caughtUp().exceptionally(behind -> null))
                .thenApply(upToDate -> new AlteredUser(
                        requireUser(name),
                        password.map(any -> validApiTokens(
                                isAdministrator ? policy().tokensKnownTo(name) : policy().tokensOf(name))),
                        password.map(any -> entries.schedulesOf(name))));
    }

    private List<AccessToken> validApiTokens(List<AccessToken> tokens) {
        return tokens.stream()
                .filter(token -> !token.isSession() && !token.hasExpired(clock.instant()))
                .toList();
    }

    private User requireUser(String name) {
        return policy().user(name).orElseThrow(() -> userNotFound(name));
    }

    private static BrokerException userNotFound(String name) {
        return userNotFound(name, "");
    }

    /** @param advice continues the message */
    private static BrokerException userNotFound(String name, String advice) {
        String valid = Subject.requireValidName("name", name);
        return BrokerException.of(
                Reason.USER_NOT_FOUND, "user '%s' does not exist%s".formatted(valid, advice), Map.of("name", valid));
    }

    /** Quotes a name for a command that the reader may paste into a shell. */
    private static String shellWord(String name) {
        return name.matches("[\\w.@-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
    }

    private static Set<String> requireValidRoles(Set<String> roles) {
        return roles.stream()
                .map(role -> Subject.requireValidName("role", role))
                .collect(Collectors.toUnmodifiableSet());
    }

    private CompletableFuture<Optional<String>> hash(String user, Optional<String> password) {
        if (password.isPresent() && user.contains(":")) {
            // Such a user could never sign in, because in Basic authentication the user name ends at the first colon.
            throw BrokerException.of(
                    Reason.INVALID_NAME,
                    "a user with a password cannot have ':' in the name; omit the password, or choose another name",
                    Map.of("field", "name"));
        }
        return password.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : passwords.hash(password.get()).thenApply(Optional::of);
    }

    /**
     * Deletes a user, together with the user's tokens, rules and quota, and locks the name out.
     *
     * @return the tokens that the user created for others. They stay valid, because applications depend on them.
     */
    public CompletableFuture<List<AccessToken>> deleteUser(String name) {
        requireAdministrator();
        AccessEntry.Key key = userKey(name);
        return delete(
                        key,
                        () -> userNotFound(
                                name,
                                policy().isDeleted(key.name())
                                        ? "; it is already deleted, and its name is locked"
                                        : ", so nothing was locked. To lock out a certificate or an external user of this name, run: mq user add %1$s --without-password && mq user delete %1$s"
                                                .formatted(shellWord(name))))
                .thenApply(done -> createdForOthers(key.name()));
    }

    /** Like {@link #deleteUser}, but frees the name, also if the user is already deleted. */
    public CompletableFuture<List<AccessToken>> forgetUser(String name) {
        requireAdministrator();
        AccessEntry.Key key = userKey(name);
        return delete(Action.FORGET, key, () -> userNotFound(name), () -> requireNoHeir(key.name()))
                .thenApply(done -> createdForOthers(key.name()));
    }

    private List<AccessToken> createdForOthers(String user) {
        return validApiTokens(policy().tokensKnownTo(user)).stream()
                .filter(token -> !token.owner().equals(user))
                .toList();
    }

    private void requireNoHeir(String name) {
        entries.resources()
                .filter(resource -> policy().nameOwners().shields(name, resource))
                .findAny()
                .ifPresent(resource -> {
                    throw Bounds.invalid(
                            "forget",
                            "could give %s to another user under a rule with %%u; delete the topics and groups of '%s' first"
                                    .formatted(resource, name));
                });
    }

    private static AccessEntry.Key userKey(String name) {
        return new AccessEntry.Key(AccessEntry.Type.USER, Subject.normalized(name));
    }

    private CompletableFuture<Void> delete(AccessEntry.Key key, Supplier<BrokerException> notFound) {
        return delete(Action.DELETE, key, notFound, () -> {});
    }

    private CompletableFuture<Void> delete(
            Action action, AccessEntry.Key key, Supplier<BrokerException> notFound, Runnable check) {
        EditAccessEntryCommand command = EditAccessEntryCommand.of(action, key);
        return submit(key.type() + " " + key.name(), command, () -> {
                    if (command.against(policy()).deleted().isEmpty()) {
                        throw notFound.get();
                    }
                    check.run();
                })
                .thenAccept(wasThere -> {
                    if (!wasThere) {
                        throw notFound.get();
                    }
                });
    }

    /** Returns the stored rules, excluding the permissions of the built-in roles. */
    public List<AccessRule> rules() {
        requireAdministrator();
        return policy().rules();
    }

    public CompletableFuture<AccessRule> addRule(boolean allows, Subject subject, Permission permission) {
        return addRule(allows, subject, permission, false);
    }

    /**
     * Adds a rule. Adding a rule that already exists succeeds and changes nothing.
     *
     * @param isCustomRole whether a role that resembles a built-in one is meant as written
     */
    public CompletableFuture<AccessRule> addRule(
            boolean allows, Subject subject, Permission permission, boolean isCustomRole) {
        requireAdministrator();
        if (allows) {
            permission.requireGrantable();
        }
        AccessRule rule = new AccessRule(allows, requireValid(subject), permission);
        return submit("rule " + rule, EditAccessEntryCommand.of(Action.PUT, rule.toEntry()), () -> {
                    if (!isCustomRole) {
                        requireNoNearMiss(rule.subject());
                    }
                })
                .thenApply(done -> rule);
    }

    public CompletableFuture<Void> deleteRule(String id) {
        requireAdministrator();
        return delete(
                new AccessEntry.Key(AccessEntry.Type.RULE, id),
                () -> BrokerException.of(
                        Reason.RULE_NOT_FOUND, "there is no rule with this id; list the rules to see their ids"));
    }

    public AccessExplanation explain(Optional<String> user, String operation, String resource) {
        return explain(user, Set.of(), operation, resource);
    }

    /**
     * Explains why an operation is allowed or denied. Only an administrator may query another user, or name roles.
     *
     * @param user the user to check, or empty for the caller. Token limits and roles from an identity provider are
     *     known only for the caller.
     * @param providerRoles the roles to assume from an identity provider, as the provider names them
     * @param operation the name of a single operation
     * @param resource in rule syntax, but without wildcards
     */
    public AccessExplanation explain(
            Optional<String> user, Set<String> providerRoles, String operation, String resource) {
        Permission asked = Permission.of(List.of(operation), resource);
        Resource theOne = asked.singleResource();
        Operation first = asked.operations().iterator().next();
        Caller caller = authorizer.caller();
        String name = user.map(Subject::normalized).orElse(caller.name());
        if (name.equals(caller.name()) && providerRoles.isEmpty()) {
            return AccessExplanation.of(policy(), caller, first, theOne);
        }
        requireAdministrator();
        Set<String> named = providerRoles.stream().map(Subject::normalized).collect(Collectors.toSet());
        return AccessExplanation.of(policy(), name, named, externalUsers::rolesOf, first, theOne);
    }

    /** Returns all quotas, sorted by subject. */
    public List<Quota> quotas() {
        requireAdministrator();
        return policy().quotas();
    }

    /** Sets the quota of a user or role, replacing any previous quota. */
    public CompletableFuture<Quota> setQuota(Quota quota) {
        requireAdministrator();
        Subject subject = requireValid(quota.subject());
        quota.bounds().forEach(QuotaLimit::requireValid);
        Quota valid = new Quota(subject, quota.bounds());
        return submitQuota(subject, EditAccessEntryCommand.of(Action.PUT, valid.toEntry()))
                .thenApply(done -> valid);
    }

    private CompletableFuture<Boolean> submitQuota(Subject subject, EditAccessEntryCommand command) {
        return submit("quota of " + subject, command, () -> {
            if (policy().quota(subject).isEmpty()) {
                requireNoNearMiss(subject);
            }
        });
    }

    /** Sets and removes some limits of a quota, and keeps the others. Creates a missing quota. */
    public CompletableFuture<Quota> alterQuota(Quota change, Set<QuotaLimit> removed) {
        requireAdministrator();
        Subject subject = requireValid(change.subject());
        if (!Collections.disjoint(change.bounds().keySet(), removed)) {
            throw Bounds.invalid("remove", "names a limit that is also set; name each limit only once");
        }
        change.bounds().forEach(QuotaLimit::requireValid);
        Quota valid = new Quota(subject, change.bounds());
        Set<String> fields = removed.stream().map(QuotaLimit::storedName).collect(Collectors.toSet());
        return submitQuota(subject, EditAccessEntryCommand.alter(valid.toEntry(), Set.of(), fields))
                .thenApply(done -> policy().quota(subject).orElse(valid));
    }

    public CompletableFuture<Void> deleteQuota(Subject subject) {
        requireAdministrator();
        return delete(
                new AccessEntry.Key(AccessEntry.Type.QUOTA, Subject.normalized(subject.toString())),
                () -> BrokerException.of(Reason.QUOTA_NOT_FOUND, "there is no quota for " + requireValid(subject)));
    }

    private static Subject requireValid(Subject subject) {
        return new Subject(subject.kind(), Subject.requireValidName("subject", subject.name()));
    }

    /**
     * Returns the most recent events of this node's audit log, oldest first.
     *
     * @param limit the maximum number of events; 0 for the default
     */
    public CompletableFuture<List<Audit.Event>> audit(int limit) {
        return audit(limit, Optional.empty());
    }

    /** Like {@link #audit(int)}, but optionally returns only the events that have the given outcome. */
    public CompletableFuture<List<Audit.Event>> audit(int limit, Optional<Audit.Outcome> outcome) {
        requireAdministrator();
        if (limit < 0 || limit > EVENTS_MAX) {
            throw BrokerException.of(
                    Reason.INVALID_FIELD,
                    "limit must be from 1 to %d, found %d; older events are in audit/ in the data directory"
                            .formatted(EVENTS_MAX, limit),
                    Map.of("field", "limit"));
        }
        int wanted = limit == 0 ? EVENTS_DEFAULT : limit;
        if (outcome.isEmpty()) {
            return trail.audit().last(wanted);
        }
        return trail.audit().last(EVENTS_SEARCHED).thenApply(events -> {
            List<Audit.Event> found = events.stream()
                    .filter(event -> event.outcome() == outcome.get())
                    .toList();
            return found.subList(Math.max(0, found.size() - wanted), found.size());
        });
    }

    /** Returns all tokens for an administrator, and otherwise the caller's own tokens. */
    public List<AccessToken> tokens() {
        String caller = authorizer.caller().name();
        boolean isAll = isAdministrator();
        if (!isAll) {
            requireAdministratorOr(caller);
        }
        return policy().tokens().stream()
                .filter(token -> isAll || token.owner().equals(caller))
                .toList();
    }

    /**
     * @param owner empty for the caller
     * @param lifetime empty for the longest that the caller may choose, which is usually unlimited
     */
    public CompletableFuture<NewToken> createToken(
            Optional<String> owner, String label, Optional<Duration> lifetime, List<Permission> limits) {
        return createToken(owner, label, lifetime, limits, false);
    }

    /** @param isSession see {@link AccessToken#isSession} */
    public CompletableFuture<NewToken> createToken(
            Optional<String> owner,
            String label,
            Optional<Duration> lifetime,
            List<Permission> limits,
            boolean isSession) {
        String name = owner.map(Subject::normalized)
                .orElseGet(() -> authorizer.caller().name());
        requireAdministratorOr(name);
        if (policy().user(name).isEmpty()) {
            throw userNotFound(
                    name,
                    " in mq, and only mq's users can own tokens. The token gets the roles of that user, not those from a provider. An administrator can run: mq user add %s --without-password --role ROLE"
                            .formatted(shellWord(name)));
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
        boolean keepsRoles = entries.supportsProviderRoles();
        if (!keepsRoles) {
            requireNoProviderDenial(name, "create a token during the upgrade");
        }
        String secret = AccessToken.newSecret(random);
        AccessToken token = AccessToken.of(secret, name, validLabel, now, endOfToken(name, now, lifetime), limits)
                .withCreator(Optional.of(authorizer.caller())
                        .filter(caller -> caller.isKnown() && entries.supportsTokenCreators())
                        .map(Caller::name))
                .withProviderRoles(keepsRoles ? providerRolesOf(name) : Set.of())
                .withSession(isSession && entries.supportsSessionTokens());
        if (!isAdministrator()) {
            tokenLimit.requireRoomFor(token);
        }
        return removeExpiredTokens(now)
                .thenCompose(removed -> submit(
                        "token %s of %s".formatted(token.id(), name),
                        EditAccessEntryCommand.of(Action.PUT, token.toEntry()),
                        () -> {}))
                .thenApply(done -> new NewToken(token, secret));
    }

    /** Keeps callers from prolonging their own access by creating a token. A console session stands for a password. */
    private Optional<Instant> endOfToken(String owner, Instant now, Optional<Duration> lifetime) {
        Identity identity = authorizer.identity();
        if (identity instanceof Identity.Named && !isAdministrator()) {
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
                ? policy().token(token.id())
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
        return CompletableFuture.allOf(policy().unsortedTokens()
                .filter(token -> token.hasExpired(now))
                .limit(EXPIRED_TOKENS_REMOVED_MAX)
                .map(token -> entries.delete(new AccessEntry.Key(AccessEntry.Type.TOKEN, token.id())))
                .toArray(CompletableFuture[]::new));
    }

    /** Deletes a token. A caller may always delete the token that they signed in with, in order to sign out. */
    public CompletableFuture<Void> deleteToken(String idOrSecret) {
        String id = AccessToken.idOf(idOrSecret);
        Optional<String> owner = policy().token(id).map(AccessToken::owner);
        // Treat an unknown token like another user's token, so that the error does not reveal which ids exist.
        if (owner.isEmpty() || !owner.get().equals(authorizer.caller().name())) {
            requireAdministrator();
        } else if (!authorizer.identity().equals(new Identity.Token(id))) {
            requireAdministratorOr(owner.get());
        }
        return delete(
                new AccessEntry.Key(AccessEntry.Type.TOKEN, id),
                () -> BrokerException.of(
                        Reason.TOKEN_NOT_FOUND, "there is no token with this id; list the tokens to see their ids"));
    }
}
