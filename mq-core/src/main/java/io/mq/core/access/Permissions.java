package io.mq.core.access;

import io.mq.core.access.Resource.Kind;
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
        return find(denying, operation, kind, name) == null
                && find(allowing, operation, kind, name) != null
                && isWithinLimits(operation, kind, name);
    }

    /** Whoever may do something with a resource may know that it is there. */
    public boolean allowSight(Kind kind, String name) {
        if (allow(Operation.DESCRIBE, kind, name)) {
            return true;
        }
        if (find(denying, Operation.DESCRIBE, kind, name) != null) {
            return false;
        }
        for (Operation operation : kind.operations()) {
            if (allow(operation, kind, name)) {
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
                .map(permission -> permission.pattern() + (permission.isPrefix() ? "*" : ""))
                .toList();
    }

    public Decision decide(Operation operation, Resource resource) {
        AccessRule denial = find(denying, operation, resource.kind(), resource.name());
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
