package io.mq.core.overview;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * A problem that needs an operator's attention.
 *
 * @param weight the impact of a concern about a group; higher weights come first
 * @param text supplies the description; it is built lazily, because usually only a few concerns are displayed
 */
public record Concern(Severity severity, Kind kind, long weight, Supplier<String> text, Subject subject) {

    /** The severity of a concern, in sort order: most severe first. */
    public enum Severity {
        CRITICAL,
        WARNING,
        INFO
    }

    /**
     * The kind of a concern. Concerns of equal severity are listed in this order, so that a likely cause (such as a
     * missing leader) appears before its effects (such as lag). Dead letters and lag share one rank.
     */
    public enum Kind {
        NO_LEADER,
        NODE_SILENT,
        NODE_PROBLEM,
        TRANSACTION_IN_DOUBT,
        GROUP_PROBLEM,
        DEAD_LETTERS,
        LAG;

        Kind rank() {
            return this == LAG ? DEAD_LETTERS : this;
        }
    }

    /** The node, group or topic that a concern is about. */
    public record Subject(Optional<String> node, Optional<String> group, Optional<String> topic) {
        static final Subject CLUSTER = new Subject(Optional.empty(), Optional.empty(), Optional.empty());

        static Subject ofNode(String node) {
            return new Subject(Optional.of(node), Optional.empty(), Optional.empty());
        }

        static Subject ofGroup(String group, Optional<String> topic) {
            return new Subject(Optional.empty(), Optional.of(group), topic);
        }
    }
}
