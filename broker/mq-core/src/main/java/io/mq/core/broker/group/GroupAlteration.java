package io.mq.core.broker.group;

import io.mq.core.message.group.GroupSettings;
import java.util.List;
import java.util.Optional;

/**
 * What a request is about to do to a consumer group.
 *
 * @param before empty if the request creates the group
 * @param addedTopics the requested topics that the group does not read yet
 */
public record GroupAlteration(Optional<GroupSettings> before, GroupSettings after, List<String> addedTopics) {

    /** Returns whether the settings of an existing group change. */
    public boolean changesSettings() {
        return before.filter(present -> !present.equals(after)).isPresent();
    }

    /** Returns whether an existing group may skip messages that it would have received. Removing a filter skips none. */
    public boolean skipsMessages() {
        return !after.filter().isEmpty()
                && before.filter(present -> !present.filter().equals(after.filter()))
                        .isPresent();
    }
}
