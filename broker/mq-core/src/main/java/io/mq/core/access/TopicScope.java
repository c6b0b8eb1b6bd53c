package io.mq.core.access;

import io.mq.core.access.Resource.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A snapshot of which topics a caller may consume. It stores name patterns instead of a list of topics, so it also
 * covers topics that are created later. Each pattern is a name, or a prefix followed by {@code *}.
 *
 * @param limits the patterns that the caller's API token is restricted to
 */
public record TopicScope(List<String> allowed, List<String> denied, List<String> limits) {

    private static final String STAR = "*";

    public static final TopicScope EVERY_TOPIC = new TopicScope(List.of(STAR), List.of(), List.of(STAR));

    public boolean coversEveryTopic() {
        return allowed.contains(STAR) && denied.isEmpty() && limits.contains(STAR);
    }

    public boolean covers(String topic) {
        List<AccessRule> rules =
                Stream.concat(rules(true, allowed), rules(false, denied)).toList();
        return !limits.isEmpty()
                && new Permissions(
                                rules, limits.stream().map(TopicScope::consume).toList())
                        .allow(Operation.CONSUME, Kind.TOPIC, topic);
    }

    private static Stream<AccessRule> rules(boolean allows, List<String> patterns) {
        return patterns.stream().map(pattern -> new AccessRule(allows, Subject.user(""), consume(pattern)));
    }

    private static Permission consume(String pattern) {
        return new Permission(Set.of(Operation.CONSUME), Kind.TOPIC, pattern.replace(STAR, ""), pattern.endsWith(STAR));
    }
}
