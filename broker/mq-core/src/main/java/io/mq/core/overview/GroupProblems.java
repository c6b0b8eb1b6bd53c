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
     * Returns the problems that mention one of the given topics. Problems that mention no topic are omitted too,
     * because they might concern a topic that is hidden from the caller.
     */
    public static List<String> about(Collection<String> topics, List<String> problems) {
        return problems.stream()
                .filter(problem -> topics.stream().anyMatch(topic -> problem.contains("topic '" + topic + "'")))
                .toList();
    }
}
