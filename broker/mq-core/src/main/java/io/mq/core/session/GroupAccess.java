package io.mq.core.session;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.FilterScope;
import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.access.TopicScope;
import io.mq.core.broker.AccessEntries;
import io.mq.core.broker.Broker;
import io.mq.core.broker.group.GroupAlteration;
import io.mq.core.broker.group.GroupDescription;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.group.GroupSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks the topic permissions that are needed to change a group. A permission on the group alone is not enough, for
 * two reasons. First, a user could set a filter and infer keys and headers from the group's message counts. Second, a
 * user could discard unprocessed messages by changing the filter or the retry settings, or by deleting the group.
 *
 * <p>Thread-safe and non-blocking.
 */
final class GroupAccess {

    /**
     * The minimum age at which an unused filter scope is removed. A filter scope lists the topics that the author of a
     * group's filter may consume, and is unused if the group has no filter. A new scope briefly looks unused, because
     * it is stored before its filter.
     */
    private static final Duration UNUSED_SCOPE_AGE = Duration.ofMinutes(5);

    /** Storing a filter scope removes up to this many unused scopes, so that unused scopes cannot accumulate. */
    private static final int UNUSED_SCOPES_REMOVED_MAX = 16;

    private final Authorizer authorizer;
    private final Broker broker;
    private final AccessEntries entries;
    private final InstantSource clock;

    GroupAccess(Authorizer authorizer, Broker broker, InstantSource clock) {
        this.authorizer = authorizer;
        this.broker = broker;
        this.entries = broker.accessEntries();
        this.clock = clock;
    }

    /**
     * Throws if the group has a filter that was set by a user who, at that time, had no permission to consume this
     * topic, or if the topic is another user's temporary one. Must be called before the group starts consuming a topic.
     */
    void requireFilterCovers(String group, String topic) {
        requireNotPrivate(group, List.of(topic));
        Optional<FilterScope> scope = entries.policy().filterScope(group);
        if (scope.isPresent()
                && entries.hasFilter(group)
                && !scope.get().topics().covers(topic)) {
            throw BrokerException.of(
                    Reason.PERMISSION_DENIED,
                    ("the filter of group '%s' was set by a user who could not consume this topic; check the filter, and set it"
                                    + " again or remove it as a user who may consume this topic and the group's other topics")
                            .formatted(group),
                    Map.of(
                            "operation",
                            Operation.CONSUME.toString(),
                            "resource",
                            Resource.group(group).toString()));
        }
    }

    /** A filter scope consists of name patterns, so it cannot leave out the temporary topics of other users. */
    private void requireNotPrivate(String group, List<String> topics) {
        if (topics.stream().anyMatch(authorizer::isPrivateToOther)) {
            broker.groups().requireValidName(group);
            throw refused(Operation.CONSUME, group, "use group '%s' on another user's temporary topic");
        }
    }

    /**
     * Runs {@code change} if every topic of the group is visible to the caller, that is, if the caller has some
     * permission on each. Seeking a group in a topic has the same requirement.
     */
    <T> CompletableFuture<T> whenTopicsVisible(
            Operation operation, String action, String group, Supplier<CompletableFuture<T>> change) {
        if (authorizer.consumableTopics().coversEveryTopic()) {
            return change.get();
        }
        return broker.caughtUp().thenCompose(upToDate -> {
            if (!seesAll(find(group).map(GroupDescription::topics).orElse(List.of()))) {
                throw refused(operation, group, action + " group '%s' without a permission on each of its topics");
            }
            return change.get();
        });
    }

    /** Throws if a rule denies the caller {@code alter} on the group, or if the change needs {@code seek}. */
    void requirePermitted(String group, GroupAlteration alteration) {
        if (alteration.changesSettings() && authorizer.isDenied(Operation.ALTER, Kind.GROUP, group)) {
            throw refused(
                    Operation.ALTER,
                    group,
                    "alter group '%s', so the request must omit its settings or repeat their current values");
        }
        if (alteration.skipsMessages()) {
            authorizer.require(Operation.SEEK, Kind.GROUP, group, "give an existing group a new filter");
        }
    }

    /**
     * Checks that the caller has the topic permissions that the change of group settings needs, and then runs
     * {@code alteration}.
     *
     * @param changeCheck the check with which {@code alteration} may refuse to change an existing group
     */
    <T> CompletableFuture<T> whenAlterable(
            String group,
            GroupSettings.Change change,
            List<String> addedTopics,
            Consumer<GroupAlteration> changeCheck,
            Supplier<CompletableFuture<T>> alteration) {
        requireNotPrivate(group, addedTopics);
        Supplier<CompletableFuture<T>> withinScope = () -> {
            if (!change.filter().equals(Optional.of(""))) {
                addedTopics.forEach(topic -> requireFilterCovers(group, topic));
            }
            return alteration.get();
        };
        TopicScope own = authorizer.consumableTopics();
        if (own.coversEveryTopic()) {
            if (change.filter().isEmpty()) {
                return withinScope.get();
            }
            CompletableFuture<T> altered = authorizer.isOperator()
                    ? alteration.get()
                    : broker.caughtUp()
                            .thenRun(() -> find(group).ifPresent(found -> requireNotPrivate(group, found.topics())))
                            .thenCompose(allowed -> alteration.get());
            return altered.thenCompose(result -> removeScope(group).thenApply(removed -> result));
        }
        return broker.caughtUp()
                .thenCompose(upToDate -> requireAlterable(group, change)
                        ? broker.groups()
                                .configurer()
                                .validate(group, change, addedTopics, changeCheck)
                                .thenCompose(valid -> putScope(group, own))
                        : done())
                .thenCompose(stored -> withinScope.get());
    }

    /** Checks the topic permissions like {@link #whenAlterable}, but stores no filter scope. */
    void requireAlterable(String group, GroupSettings.Change change, List<String> addedTopics) {
        requireNotPrivate(group, addedTopics);
        if (!authorizer.consumableTopics().coversEveryTopic()) {
            var _ = requireAlterable(group, change);
        } else if (change.filter().isPresent() && !authorizer.isOperator()) {
            find(group).ifPresent(found -> requireNotPrivate(group, found.topics()));
        }
    }

    /**
     * Throws if the caller lacks the topic permissions for this change.
     *
     * @return true if a filter scope must be stored, which limits the filter to the topics that the caller may consume
     */
    private boolean requireAlterable(String group, GroupSettings.Change change) {
        Optional<GroupDescription> found = find(group);
        List<String> topics = found.map(GroupDescription::topics).orElse(List.of());
        GroupSettings before = found.map(GroupDescription::settings).orElse(GroupSettings.DEFAULTS);
        GroupSettings after = before.with(change);
        boolean consumesAll =
                topics.stream().allMatch(topic -> authorizer.allows(Operation.CONSUME, Kind.TOPIC, topic));
        boolean mayFilter = consumesAll
                && authorizer.operations(Kind.TOPIC, Optional.empty()).contains(Operation.CONSUME);
        boolean isNewFilter = !after.filter().equals(before.filter());
        if (isNewFilter && !mayFilter) {
            throw refused(Operation.CONSUME, group, "change the filter of group '%s' without consume on its topics");
        }
        // Changing the settings can discard messages, so it normally needs the consume permission on all of the group's
        // topics. Also allow a caller who may seek the group, because a seek can discard the same messages.
        boolean maySkipAll = authorizer.allows(Operation.SEEK, Kind.GROUP, group) && seesAll(topics);
        if (!after.equals(before) && !consumesAll && !maySkipAll) {
            throw refused(Operation.CONSUME, group, "change group '%s' without a permission on each of its topics");
        }
        // A filter without a scope may be applied to any topic. If the caller resends such a filter unchanged, do not
        // add a scope. Applications resend their settings at each start, and that must not restrict the filter to the
        // topics that they may consume.
        return mayFilter
                && change.filter().filter(filter -> !filter.isEmpty()).isPresent()
                && (isNewFilter || entries.policy().filterScope(group).isPresent());
    }

    private boolean seesAll(List<String> topics) {
        return topics.stream().allMatch(topic -> authorizer.sees(Kind.TOPIC, topic));
    }

    /** Creates an error that names no topic, because the group's topics may be hidden from the caller. */
    private BrokerException refused(Operation operation, String group, String action) {
        return authorizer.refused(operation, Resource.group(group), action.formatted(group));
    }

    private Optional<GroupDescription> find(String group) {
        broker.groups().requireValidName(group);
        return findStored(group);
    }

    /** Also finds a group whose name exceeds a limit that was lowered later. */
    Optional<GroupDescription> findStored(String group) {
        try {
            return Optional.of(broker.groups().describe(group));
        } catch (BrokerException e) {
            if (e.reason() != Reason.GROUP_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private CompletableFuture<Boolean> putScope(String group, TopicScope topics) {
        Instant now = clock.instant();
        CompletableFuture<?>[] removals = entries.policy()
                .filterScopes()
                .filter(scope ->
                        scope.setAt().plus(UNUSED_SCOPE_AGE).isBefore(now) && !entries.hasFilter(scope.group()))
                .limit(UNUSED_SCOPES_REMOVED_MAX)
                .map(scope -> removeScope(scope.group()))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(removals)
                .thenCompose(removed -> entries.put(new FilterScope(group, topics, now).toEntry(), Expected.ANYTHING));
    }

    private CompletableFuture<Boolean> removeScope(String group) {
        return entries.policy().filterScope(group).isPresent()
                ? entries.delete(new AccessEntry.Key(AccessEntry.Type.FILTER_SCOPE, group))
                : done();
    }

    private static CompletableFuture<Boolean> done() {
        return CompletableFuture.completedFuture(false);
    }
}
