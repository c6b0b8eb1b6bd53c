package io.mq.core.deletion;

import io.mq.core.message.topic.Topic;
import java.util.Optional;

/**
 * Describes an intended deletion.
 *
 * @param what the data, as it follows "Deleted" in the log
 * @param topic the topic that owns the data, if it is exactly one
 * @param involvesStore whether the data, or the copy that justifies its deletion, is in the object store
 */
public record Deletion(DeletionReason reason, String what, Optional<Topic> topic, boolean involvesStore) {

    /** Describes the deletion of a topic or of some of its messages. */
    public static Deletion inTopic(DeletionReason reason, Topic topic, String what) {
        return new Deletion(reason, what, Optional.of(topic), false);
    }

    /** Describes the deletion of an object, or of a local file because the object store has a copy. */
    public static Deletion inStore(DeletionReason reason, String what) {
        return new Deletion(reason, what, Optional.empty(), true);
    }

    /** Describes any other deletion, such as that of a group. */
    public static Deletion of(DeletionReason reason, String what) {
        return new Deletion(reason, what, Optional.empty(), false);
    }
}
