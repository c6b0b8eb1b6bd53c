package io.mq.core.access;

import io.mq.core.access.Resource.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A snapshot of which topics a caller may consume. It stores name patterns instead of a list of topics, so it also
 * covers topics that are created later. Each pattern is a name, or a prefix followed by {@code *}. Patterns that
 * begin with {@code !} are exceptions to the pattern before them: the names of other users under a rule with {@code %u}.
 *
 * @param limits the patterns that the caller's API token is restricted to
 */
public record TopicScope(List<String> allowed, List<String> denied, List<String> limits) {

    /** No topic name has this character, so a node of 0.6.0 reads an exception as a pattern that matches nothing. */
    static final String EXCEPT = "!";

    private static final String STAR = "*";

    public static final TopicScope EVERY_TOPIC = new TopicScope(List.of(STAR), List.of(), List.of(STAR));

    public boolean coversEveryTopic() {
        return allowed.contains(STAR) && denied.isEmpty() && limits.contains(STAR);
    }

    public boolean covers(String topic) {
        List<AccessRule> rules =
                Stream.concat(rules(true, allowed), rules(false, denied)).toList();
        return !limits.isEmpty()
                && new Permissions(rules, permissions(limits)).allow(Operation.CONSUME, Kind.TOPIC, topic);
    }

    private static Stream<AccessRule> rules(boolean allows, List<String> patterns) {
        return permissions(patterns).stream().map(permission -> new AccessRule(allows, Subject.user(""), permission));
    }

    private static List<Permission> permissions(List<String> patterns) {
        List<Permission> permissions = new ArrayList<>();
        List<Permission> exceptions = new ArrayList<>();
        for (String pattern : patterns.reversed()) {
            if (pattern.startsWith(EXCEPT)) {
                exceptions.add(consume(pattern.substring(EXCEPT.length())));
            } else {
                permissions.add(consume(pattern).except(exceptions));
                exceptions.clear();
            }
        }
        return permissions;
    }

    private static Permission consume(String pattern) {
        return new Permission(Set.of(Operation.CONSUME), Kind.TOPIC, pattern.replace(STAR, ""), pattern.endsWith(STAR));
    }
}
