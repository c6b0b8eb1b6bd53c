package io.mq.core.access;

import io.mq.core.access.Resource.Kind;
import io.mq.core.message.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What one caller may do: the rules that are about them, ready to be asked for each message. Immutable. */
public final class Permissions {

    private final List<AccessRule> denying;
    private final List<AccessRule> allowing;

    /** Empty for none. */
    private final List<Permission> limits;

    /**
     * Why something is allowed or not.
     *
     * @param rule that decided; empty where none is about it, or the token is not good for it
     */
    public record Decision(boolean isAllowed, Optional<AccessRule> rule) {}

    /** @param rules about the caller, whose name stands where they have {@link Permission#USER} */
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

    /** Whether a rule denies it, as opposed to no rule allowing it. */
    public boolean deny(Operation operation, Kind kind, String name) {
        return denial(operation, kind, name) != null;
    }

    /** Dead letters are copies of a topic's messages, so they inherit its denials unless a rule allows them by name. */
    private AccessRule denial(Operation operation, Kind kind, String name) {
        AccessRule own = find(denying, operation, kind, name);
        if (own != null || kind != Kind.TOPIC || denying.isEmpty()) {
            return own;
        }
        // The name has not been validated yet, so its length must bound the recursion.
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

    /** The topics that the caller may consume. */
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

    /** Whoever may do something with a resource may know that it is there. */
    public boolean allowSight(Kind kind, String name) {
        if (allow(Operation.DESCRIBE, kind, name)) {
            return true;
        }
        if (find(denying, Operation.DESCRIBE, kind, name) != null) {
            return false;
        }
        // A rule that allows anything on a dead-letter topic by name also lifts an inherited denial of describe.
        boolean isHidden = deny(Operation.DESCRIBE, kind, name);
        for (Operation operation : kind.operations()) {
            if (allow(operation, kind, name) && (!isHidden || isAllowedByName(operation, name))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Names among which one is allowed if any is. That of a prefix ends with a star, which no narrower rule can name.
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
