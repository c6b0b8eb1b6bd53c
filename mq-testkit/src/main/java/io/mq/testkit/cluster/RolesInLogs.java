package io.mq.testkit.cluster;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the leader and the cluster coordinator in the nodes' logs. */
final class RolesInLogs {

    /**
     * Matches the log line that names the leader of shard 0, which holds the catalog. The leader appears as its node
     * id, a dot and a number.
     */
    private static final Pattern LEADS = Pattern.compile("Shard 0, term (\\d+): (\\S+)\\.[^.\\s]+ leads");

    /** The first member of a JGroups view is the coordinator. */
    private static final Pattern VIEW =
            Pattern.compile("Nodes that are there: (?:MergeView::)?\\[[^|\\s]+\\|(\\d+)] \\(\\d+\\) \\[([^],\\s]+)");

    private RolesInLogs() {}

    /** Returns the node id of shard 0's leader in the latest logged term. */
    static Optional<String> leader(Stream<String> logs) {
        return latest(LEADS, logs);
    }

    /** Returns the id of the first node in the latest logged view. */
    static Optional<String> coordinator(Stream<String> logs) {
        return latest(VIEW, logs);
    }

    /** Returns the node id (group 2) of the match with the highest number (group 1). */
    private static Optional<String> latest(Pattern pattern, Stream<String> logs) {
        return logs.flatMap(log -> pattern.matcher(log).results())
                .max(Comparator.comparingLong(RolesInLogs::number))
                .map(found -> found.group(2));
    }

    private static long number(MatchResult found) {
        return Long.parseLong(found.group(1));
    }
}
