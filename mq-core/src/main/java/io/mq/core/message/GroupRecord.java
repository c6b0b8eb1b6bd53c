package io.mq.core.message;

import java.time.Instant;

/** A consumer group as the catalog knows it. A group that has offsets and no record reads its topics as logs. */
public record GroupRecord(String name, Kind kind, Instant createdAt) {

    /** How a group reads its topics. Stored by name. */
    public enum Kind {
        /** In order, one member to a partition, by committed offset. */
        LOG,
        /** Each message is leased to one member, and settled by itself. */
        QUEUE
    }
}
