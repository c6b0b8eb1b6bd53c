package io.mq.client;

/** How a topic removes old messages. */
public enum CleanupPolicy {
    /** Retention deletes the oldest messages. */
    DELETE,
    /** Compaction removes a message once a later one has the same key. Retention does not apply. */
    COMPACT,
    /** Both compaction and retention apply. */
    COMPACT_DELETE
}
