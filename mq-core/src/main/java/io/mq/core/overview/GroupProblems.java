package io.mq.core.overview;

import java.util.Collection;
import java.util.List;

/** What keeps a group from going on: sentences for people, each of which has {@code topic 'NAME'} in it. */
public final class GroupProblems {

    private GroupProblems() {}

    /** Those that name one of the topics; one that names none is left out, since it may be about any. */
    public static List<String> about(Collection<String> topics, List<String> problems) {
        return problems.stream()
                .filter(problem -> topics.stream().anyMatch(topic -> problem.contains("topic '" + topic + "'")))
                .toList();
    }
}
