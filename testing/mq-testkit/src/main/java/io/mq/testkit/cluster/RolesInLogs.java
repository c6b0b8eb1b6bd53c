package io.mq.testkit.cluster;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the leader and the cluster coordinator in the nodes' logs. */
final class RolesInLogs {

    /**
     * Matches the log line with a JGroups membership view. Captures the view's number and its first member, which is
     * the cluster coordinator.
     */
    private static final Pattern VIEW =
            Pattern.compile("Nodes that are there: (?:MergeView::)?\\[[^|\\s]+\\|(\\d+)] \\(\\d+\\) \\[([^],\\s]+)");

    private RolesInLogs() {}

    /** Returns the node id of a shard's leader in the latest logged term. */
    static Optional<String> leader(int shard, Stream<String> logs) {
        return latest(leads(shard), logs);
    }

    /** Returns the number of terms in which a shard had a leader. */
    static long elections(int shard, Stream<String> logs) {
        return logs.flatMap(log -> leads(shard).matcher(log).results())
                .map(RolesInLogs::number)
                .distinct()
                .count();
    }

    /** Matches the log line that names a shard's leader, which appears as its node id, a dot and a number. */
    private static Pattern leads(int shard) {
        return Pattern.compile("Shard " + shard + ", term (\\d+): (\\S+)\\.[^.\\s]+ leads");
    }

    /** Returns the node id of the cluster coordinator, according to the latest logged membership view. */
    static Optional<String> coordinator(Stream<String> logs) {
        return latest(VIEW, logs);
    }

    /**
     * Finds the most recent match in the logs, and returns its node id. The pattern must capture a term or view number
     * in group 1, and the node id in group 2.
     */
    private static Optional<String> latest(Pattern pattern, Stream<String> logs) {
        return logs.flatMap(log -> pattern.matcher(log).results())
                .max(Comparator.comparingLong(RolesInLogs::number))
                .map(found -> found.group(2));
    }

    private static long number(MatchResult found) {
        return Long.parseLong(found.group(1));
    }
}
