package io.mq.core.overview;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Something that needs a person.
 *
 * @param weight orders concerns of one kind, the greatest first
 * @param text a sentence; made on demand, since few of many are shown
 */
public record Concern(Severity severity, Kind kind, long weight, Supplier<String> text, Subject subject) {

    /** The worst comes first. */
    public enum Severity {
        CRITICAL,
        WARNING,
        INFO
    }

    /** Causes come before what follows from them. */
    public enum Kind {
        NO_LEADER,
        NODE_SILENT,
        NODE_PROBLEM,
        GROUP_PROBLEM,
        DEAD_LETTERS,
        LAG
    }

    /** Where to mend it. */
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
