package io.mq.core.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The in-memory state of access control: all users, tokens, rules and quotas.
 *
 * <p>One thread modifies the policy. Any thread may read it.
 */
public final class AccessPolicy {

    private static final Comparator<AccessToken> TOKEN_ORDER = Comparator.comparing(AccessToken::owner)
            .thenComparing(AccessToken::createdAt)
            .thenComparing(AccessToken::id);

    private final Map<String, User> users = new ConcurrentHashMap<>();
    private final Map<String, AccessToken> tokens = new ConcurrentHashMap<>();
    private final Map<String, String> tokenIdsByHash = new ConcurrentHashMap<>();
    private final Map<String, AccessRule> rules = new ConcurrentHashMap<>();

    /** Indexes the rules by subject, so that authorizing a caller does not scan the rules of other users. */
    private final Map<Subject, Set<AccessRule>> rulesBySubject = new ConcurrentHashMap<>();

    /** Keyed by subject, such as {@code user:alice}. */
    private final Map<String, Quota> quotas = new ConcurrentHashMap<>();

    /** Keyed by topic name. */
    private final Map<String, TopicCreator> creators = new ConcurrentHashMap<>();

    /** Keyed by group name. */
    private final Map<String, FilterScope> filterScopes = new ConcurrentHashMap<>();

    private final Map<String, Secret> secrets = new ConcurrentHashMap<>();

    private final Map<String, DeletedUser> deletedUsers = new ConcurrentHashMap<>();

    private final NameOwners nameOwners = new NameOwners();

    private final AtomicLong heapBytes = new AtomicLong();

    private volatile int revision;

    /** Returns the estimated heap size of all entries. */
    public long heapBytes() {
        return heapBytes.get();
    }

    /** Returns a number that changes with every modification, so that callers can invalidate cached permissions. */
    public int revision() {
        return revision;
    }

    public Optional<User> user(String name) {
        return Optional.ofNullable(users.get(name));
    }

    /** Returns all users, sorted by name. */
    public List<User> users() {
        return sorted(users.values(), Comparator.comparing(User::name));
    }

    public Stream<User> unsortedUsers() {
        return users.values().stream();
    }

    /** Returns whether the name is that of a deleted user, under which nobody can sign in. */
    public boolean isDeleted(String name) {
        return deletedUsers.containsKey(name) && !users.containsKey(name);
    }

    public List<String> deletedUsers() {
        return deletedUsers.keySet().stream().filter(this::isDeleted).sorted().toList();
    }

    public NameOwners nameOwners() {
        return nameOwners;
    }

    public Optional<AccessToken> token(String id) {
        return Optional.ofNullable(tokens.get(id));
    }

    /** Returns the token's owner, with the token's restrictions. */
    public Optional<Caller> callerOf(AccessToken token) {
        return user(token.owner())
                .map(owner -> new Caller(owner.name(), owner.roles(), token.limits(), token.providerRoles()));
    }

    public Optional<AccessToken> tokenByHash(String hash) {
        return Optional.ofNullable(tokenIdsByHash.get(hash)).map(tokens::get);
    }

    /** Returns all tokens, sorted by owner and creation time. */
    public List<AccessToken> tokens() {
        return sorted(tokens.values(), TOKEN_ORDER);
    }

    public List<AccessToken> tokensOf(String owner) {
        return sortedTokens(token -> token.owner().equals(owner));
    }

    /** Returns the tokens that a user owns or has created. Whoever stole the user's credentials may hold any of them. */
    public List<AccessToken> tokensKnownTo(String user) {
        return sortedTokens(
                token -> token.owner().equals(user) || token.creator().equals(Optional.of(user)));
    }

    private List<AccessToken> sortedTokens(Predicate<AccessToken> which) {
        return unsortedTokens().filter(which).sorted(TOKEN_ORDER).toList();
    }

    public Stream<AccessToken> unsortedTokens() {
        return tokens.values().stream();
    }

    public Optional<AccessRule> rule(String id) {
        return Optional.ofNullable(rules.get(id));
    }

    /** Returns all rules sorted by subject, excluding the built-in permissions of each {@link Role}. */
    public List<AccessRule> rules() {
        return sorted(
                rules.values(),
                Comparator.comparing((AccessRule rule) -> rule.subject().toString())
                        .thenComparing(AccessRule::toString));
    }

    public Stream<AccessRule> unsortedRules() {
        return rules.values().stream();
    }

    public Optional<Quota> quota(Subject subject) {
        return Optional.ofNullable(quotas.get(subject.toString()));
    }

    /** Returns all quotas, sorted by subject. */
    public List<Quota> quotas() {
        return sorted(
                quotas.values(), Comparator.comparing(quota -> quota.subject().toString()));
    }

    /** Returns the caller's own quota if there is one, and otherwise the combined quota of the caller's roles. */
    public Optional<Quota> quotaOf(Caller caller) {
        Quota own = quotas.get(Subject.user(caller.name()).toString());
        return own != null
                ? Optional.of(own)
                : caller.roles().stream()
                        .map(role -> quotas.get(Subject.role(role).toString()))
                        .filter(Objects::nonNull)
                        .reduce(Quota::or);
    }

    /** Returns the names of the topics that a user has created. */
    public List<String> topicsCreatedBy(String user) {
        return creators.values().stream()
                .filter(creator -> creator.user().equals(user))
                .map(TopicCreator::topic)
                .toList();
    }

    /** Returns the user who would lose a resource under a rule with {@code %u} if a new user were added. */
    public Optional<String> displacedBy(String newUser, Resource resource) {
        Optional<String> creator = Optional.ofNullable(creators.get(resource.name()))
                .filter(any -> resource.kind() == Resource.Kind.TOPIC)
                .map(TopicCreator::user);
        return nameOwners.displacedBy(newUser, resource, creator);
    }

    public Optional<FilterScope> filterScope(String group) {
        return Optional.ofNullable(filterScopes.get(group));
    }

    public Stream<FilterScope> filterScopes() {
        return filterScopes.values().stream();
    }

    public Optional<Secret> secret(String name) {
        return Optional.ofNullable(secrets.get(name));
    }

    private static <T> List<T> sorted(Collection<T> values, Comparator<T> order) {
        List<T> all = new ArrayList<>(values);
        all.sort(order);
        return all;
    }

    /** Returns a snapshot of the caller's current permissions. */
    public Permissions permissionsOf(Caller caller) {
        List<AccessRule> callerRules = new ArrayList<>();
        for (String name : caller.roles()) {
            Subject role = Subject.role(name);
            Role.find(name)
                    .ifPresent(known -> known.permissions()
                            .forEach(permission -> callerRules.add(new AccessRule(true, role, permission))));
        }
        Stream<AccessRule> own = Stream.concat(
                        Stream.of(Subject.user(caller.name())),
                        caller.roles().stream().map(Subject::role))
                .flatMap(subject -> rulesOf(subject).stream());
        Stream.concat(own, denyRulesOf(caller.denyOnlyRoles()))
                .forEach(rule -> callerRules.add(new AccessRule(
                        rule.allows(),
                        rule.subject(),
                        rule.allows()
                                ? nameOwners.grant(rule.permission(), caller.name())
                                : rule.permission().forUser(caller.name()))));
        List<Permission> limits = caller.limits().stream()
                .map(limit -> nameOwners.grant(limit, caller.name()))
                .toList();
        return new Permissions(callerRules, limits);
    }

    public Stream<AccessRule> denyRulesOf(Set<String> roles) {
        return roles.stream()
                .flatMap(role -> rulesOf(Subject.role(role)).stream())
                .filter(rule -> !rule.allows());
    }

    public Set<AccessRule> rulesOf(Subject subject) {
        return Collections.unmodifiableSet(rulesBySubject.getOrDefault(subject, Set.of()));
    }

    public boolean contains(AccessEntry.Key key) {
        return find(key).isPresent();
    }

    public Optional<AccessEntry> find(AccessEntry.Key key) {
        return switch (key.type()) {
            case USER -> user(key.name()).map(User::toEntry);
            case TOKEN -> token(key.name()).map(AccessToken::toEntry);
            case RULE -> rule(key.name()).map(AccessRule::toEntry);
            case QUOTA -> Optional.ofNullable(quotas.get(key.name())).map(Quota::toEntry);
            case TOPIC_CREATOR -> Optional.ofNullable(creators.get(key.name())).map(TopicCreator::toEntry);
            case FILTER_SCOPE -> filterScope(key.name()).map(FilterScope::toEntry);
            case SECRET -> secret(key.name()).map(Secret::toEntry);
            case DELETED_USER ->
                Optional.ofNullable(deletedUsers.get(key.name())).map(DeletedUser::toEntry);
        };
    }

    public void put(AccessEntry entry) {
        long bytesBefore = heapBytes(entry.key());
        switch (entry.key().type()) {
            case USER -> {
                nameOwners.setKnown(entry.key().name(), true);
                users.put(entry.key().name(), User.of(entry));
            }
            case DELETED_USER -> {
                nameOwners.setKnown(entry.key().name(), true);
                deletedUsers.put(entry.key().name(), new DeletedUser(entry.key().name()));
            }
            case TOKEN -> {
                AccessToken token = AccessToken.of(entry);
                tokens.put(token.id(), token);
                tokenIdsByHash.put(token.hash(), token.id());
            }
            case RULE -> {
                AccessRule rule = AccessRule.of(entry);
                AccessRule replaced = rules.put(entry.key().name(), rule);
                if (!rule.equals(replaced)) {
                    nameOwners.count(rule, 1);
                }
                rulesBySubject
                        .computeIfAbsent(rule.subject(), first -> ConcurrentHashMap.newKeySet())
                        .add(rule);
                if (replaced != null && !replaced.equals(rule)) {
                    unindex(replaced);
                }
            }
            case QUOTA -> quotas.put(entry.key().name(), Quota.of(entry));
            case TOPIC_CREATOR -> {
                TopicCreator creator = TopicCreator.of(entry);
                nameOwners.add(creator);
                TopicCreator replaced = creators.put(creator.topic(), creator);
                if (replaced != null && !replaced.equals(creator)) {
                    nameOwners.remove(replaced);
                }
            }
            case FILTER_SCOPE -> filterScopes.put(entry.key().name(), FilterScope.of(entry));
            case SECRET -> secrets.put(entry.key().name(), Secret.of(entry));
        }
        heapBytes.addAndGet(heapBytes(entry.key()) - bytesBefore);
        changed();
    }

    private long heapBytes(AccessEntry.Key key) {
        return find(key).map(AccessEntry::heapBytes).orElse(0L);
    }

    private void unindex(AccessRule rule) {
        rulesBySubject.computeIfPresent(rule.subject(), (subject, others) -> {
            others.remove(rule);
            return others.isEmpty() ? null : others;
        });
        nameOwners.count(rule, -1);
    }

    /**
     * Removes an entry. Removing a user also removes the user's tokens, rules, quota and topic creator entries.
     *
     * @return the keys of all removed entries
     */
    public List<AccessEntry.Key> remove(AccessEntry.Key key) {
        List<AccessEntry.Key> removed = new ArrayList<>();
        if (contains(key)) {
            removed.add(key);
            if (key.type() == AccessEntry.Type.USER) {
                removed.addAll(belongingTo(key.name()));
            }
            removed.forEach(this::forget);
            changed();
        }
        return removed;
    }

    private List<AccessEntry.Key> belongingTo(String user) {
        List<AccessEntry.Key> keys = new ArrayList<>();
        tokens.values().stream()
                .filter(token -> token.owner().equals(user))
                .forEach(token -> keys.add(new AccessEntry.Key(AccessEntry.Type.TOKEN, token.id())));
        rules.forEach((id, rule) -> {
            if (rule.subject().equals(Subject.user(user))) {
                keys.add(new AccessEntry.Key(AccessEntry.Type.RULE, id));
            }
        });
        String quota = Subject.user(user).toString();
        if (quotas.containsKey(quota)) {
            keys.add(new AccessEntry.Key(AccessEntry.Type.QUOTA, quota));
        }
        topicsCreatedBy(user).forEach(topic -> keys.add(new AccessEntry.Key(AccessEntry.Type.TOPIC_CREATOR, topic)));
        return keys;
    }

    private void forget(AccessEntry.Key key) {
        heapBytes.addAndGet(-heapBytes(key));
        switch (key.type()) {
            case USER -> {
                users.remove(key.name());
                nameOwners.setKnown(key.name(), deletedUsers.containsKey(key.name()));
            }
            case DELETED_USER -> {
                deletedUsers.remove(key.name());
                nameOwners.setKnown(key.name(), users.containsKey(key.name()));
            }
            case TOKEN -> {
                AccessToken token = tokens.remove(key.name());
                tokenIdsByHash.remove(token.hash());
            }
            case RULE -> unindex(rules.remove(key.name()));
            case QUOTA -> quotas.remove(key.name());
            case TOPIC_CREATOR -> nameOwners.remove(creators.remove(key.name()));
            case FILTER_SCOPE -> filterScopes.remove(key.name());
            case SECRET -> secrets.remove(key.name());
        }
    }

    public void clear() {
        users.clear();
        tokens.clear();
        tokenIdsByHash.clear();
        rules.clear();
        rulesBySubject.clear();
        heapBytes.set(0);
        quotas.clear();
        creators.clear();
        filterScopes.clear();
        secrets.clear();
        deletedUsers.clear();
        nameOwners.clear();
        changed();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread writes the revision.
    private void changed() {
        revision++;
    }
}
