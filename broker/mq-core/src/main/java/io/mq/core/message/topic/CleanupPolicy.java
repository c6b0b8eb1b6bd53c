package io.mq.core.message.topic;

/** How a topic removes old messages. Stored by ordinal. */
public enum CleanupPolicy {
    /** Retention deletes the oldest segments. */
    DELETE,
    /** Compaction removes the messages that a later one with the same key has replaced. Retention does not apply. */
    COMPACT,
    /** Both compaction and retention apply. */
    COMPACT_DELETE
}
