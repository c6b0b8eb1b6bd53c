package io.mq.core.message.group;

import java.time.Instant;

/** The catalog entry of a consumer group. A group that has committed offsets but no entry is a log group. */
public record GroupRecord(String name, Kind kind, Instant createdAt) {

    /** How a group reads its topics. Stored by name, and by ordinal in tagged settings. */
    public enum Kind {
        /** Each partition is read in order by one member, and progress is a committed offset. */
        LOG,
        /** Each message is leased to one member and settled individually. */
        QUEUE
    }
}
