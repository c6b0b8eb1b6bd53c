package io.mq.client;

import java.time.Duration;

/**
 * Selects the groups for {@link Admin#pruneGroups}.
 *
 * @param idle for how long a group must have had no member, receive or commit
 * @param prefix the text with which a group's name must start
 * @param force whether to delete groups that have settings or unsettled messages, or that hold messages back
 * @param dryRun whether only to list the groups
 */
public record PruneOptions(Duration idle, String prefix, boolean force, boolean dryRun) {

    /** Selects all groups that have been idle for a time. Zero selects all that have no members or leases now. */
    public static PruneOptions idleFor(Duration idle) {
        return new PruneOptions(idle, "", false, false);
    }

    /** Returns a copy that selects only the groups whose names start with a text. */
    public PruneOptions withPrefix(String text) {
        return new PruneOptions(idle, text, force, dryRun);
    }

    /** Returns a copy that also deletes groups with settings or messages. */
    public PruneOptions withForce() {
        return new PruneOptions(idle, prefix, true, dryRun);
    }

    /** Returns a copy that deletes nothing. */
    public PruneOptions withDryRun() {
        return new PruneOptions(idle, prefix, force, true);
    }
}
