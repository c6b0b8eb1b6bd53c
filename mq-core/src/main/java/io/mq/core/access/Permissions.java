package io.mq.core.access;

import io.mq.core.access.Resource.Kind;
import io.mq.core.message.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An immutable snapshot of the rules that apply to one caller, cheap enough to check for every message. */
public final class Permissions {

    private final List<AccessRule> denying;
    private final List<AccessRule> allowing;

    /** The permissions that the caller's API token is restricted to; empty if unrestricted. */
    private final List<Permission> limits;

    /**
     * The result of an authorization check.
     *
     * @param rule the deciding rule; empty if no rule matches, or if the token's limits exclude the operation
     */
    public record Decision(boolean isAllowed, Optional<AccessRule> rule) {}

    /** @param rules the caller's rules, with {@link Permission#USER} already replaced by the caller's name */
    Permissions(List<AccessRule> rules, List<Permission> limits) {
        List<AccessRule> denied = new ArrayList<>();
        List<AccessRule> allowed = new ArrayList<>();
        rules.forEach(rule -> (rule.allows() ? allowed : denied).add(rule));
        this.denying = List.copyOf(denied);
        this.allowing = List.copyOf(allowed);
        this.limits = List.copyOf(limits);
    }

    public boolean allow(Operation operation, Kind kind, String name) {
        return !deny(operation, kind, name)
                && find(allowing, operation, kind, name) != null
                && isWithinLimits(operation, kind, name);
    }

    /** Returns true if a deny rule matches. An operation that merely lacks an allow rule returns false. */
    public boolean deny(Operation operation, Kind kind, String name) {
        return denial(operation, kind, name) != null;
    }

    /**
     * Returns the matching deny rule, or null. A dead-letter topic holds copies of its source topic's messages, so it
     * inherits the source topic's deny rules. An allow rule for the exact name of the dead-letter topic overrides the
     * inherited rules.
     */
    private AccessRule denial(Operation operation, Kind kind, String name) {
        AccessRule own = find(denying, operation, kind, name);
        if (own != null || kind != Kind.TOPIC || denying.isEmpty()) {
            return own;
        }
        // The name has not been validated yet, so check its length to bound the recursion.
        return Names.originOfDeadLetters(name)
                .filter(origin -> origin.length() <= Names.CHARS_MAX)
                .map(origin -> denial(operation, kind, origin))
                .filter(inherited -> !isAllowedByName(operation, name))
                .orElse(null);
    }

    private boolean isAllowedByName(Operation operation, String topic) {
        return allowing.stream()
                .map(AccessRule::permission)
                .anyMatch(permission ->
                        permission.pattern().equals(topic) && permission.covers(operation, Kind.TOPIC, topic));
    }

    /** Returns the topics that the caller may consume. */
    public TopicScope consumableTopics() {
        return new TopicScope(
                consumed(allowing.stream().map(AccessRule::permission)),
                consumed(denying.stream().map(AccessRule::permission)),
                limits.isEmpty() ? TopicScope.EVERY_TOPIC.limits() : consumed(limits.stream()));
    }

    private static List<String> consumed(Stream<Permission> permissions) {
        return permissions
                .filter(permission -> permission.kind() == Kind.TOPIC
                        && permission.operations().contains(Operation.CONSUME))
                .map(Permissions::pattern)
                .distinct()
                .toList();
    }

    private static String pattern(Permission permission) {
        return permission.pattern() + (permission.isPrefix() ? "*" : "");
    }

    /**
     * Returns whether the resource is visible to the caller. Any permission implies {@code describe}, unless a rule
     * denies {@code describe}.
     */
    public boolean isVisible(Kind kind, String name) {
        if (allow(Operation.DESCRIBE, kind, name)) {
            return true;
        }
        if (find(denying, Operation.DESCRIBE, kind, name) != null) {
            return false;
        }
        // A dead-letter topic can inherit a "deny describe" rule from its source topic. The dead-letter topic is still
        // visible if a rule allows any operation on it by its exact name.
        boolean isHidden = deny(Operation.DESCRIBE, kind, name);
        for (Operation operation : kind.operations()) {
            if (allow(operation, kind, name) && (!isHidden || isAllowedByName(operation, name))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns sample names for testing whether an operation is allowed on at least one resource of this kind. The
     * samples are the patterns of the allow rules and token limits. A prefix pattern keeps its trailing {@code *}, so
     * that a rule for only some of the names under that prefix does not match the sample.
     */
    public List<String> examples(Kind kind) {
        return Stream.concat(allowing.stream().map(AccessRule::permission), limits.stream())
                .filter(permission -> permission.kind() == kind)
                .map(Permissions::pattern)
                .toList();
    }

    public Decision decide(Operation operation, Resource resource) {
        AccessRule denial = denial(operation, resource.kind(), resource.name());
        if (denial != null) {
            return new Decision(false, Optional.of(denial));
        }
        AccessRule permission = find(allowing, operation, resource.kind(), resource.name());
        boolean isAllowed = permission != null && isWithinLimits(operation, resource.kind(), resource.name());
        return new Decision(isAllowed, isAllowed ? Optional.of(permission) : Optional.empty());
    }

    private boolean isWithinLimits(Operation operation, Kind kind, String name) {
        if (limits.isEmpty()) {
            return true;
        }
        for (Permission limit : limits) {
            if (limit.covers(operation, kind, name)) {
                return true;
            }
        }
        return false;
    }

    private static AccessRule find(List<AccessRule> rules, Operation operation, Kind kind, String name) {
        for (AccessRule rule : rules) {
            if (rule.permission().covers(operation, kind, name)) {
                return rule;
            }
        }
        return null;
    }
}
