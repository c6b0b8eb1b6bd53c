package io.mq.core.overview;

import java.util.Collection;
import java.util.List;

/**
 * Filters the descriptions of a group's problems by topic. A description names its topic in the form
 * {@code topic 'NAME'}.
 */
public final class GroupProblems {

    private GroupProblems() {}

    /**
     * Returns the problems that name one of the given topics. A problem that names no topic is omitted, because it
     * could reveal something about a topic that the caller may not see.
     */
    public static List<String> about(Collection<String> topics, List<String> problems) {
        return problems.stream()
                .filter(problem -> topics.stream().anyMatch(topic -> problem.contains("topic '" + topic + "'")))
                .toList();
    }
}
