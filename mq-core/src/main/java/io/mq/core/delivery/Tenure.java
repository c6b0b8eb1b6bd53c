package io.mq.core.delivery;

import io.mq.core.message.PartitionId;
import io.mq.core.message.Topic;
import java.util.List;

/** A partition while one subscriber has it. */
public interface Tenure {

    Topic topic();

    PartitionId partition();

    /** Rises with each assignment of the partition in a consumer group. */
    long generation();

    /** The next offset that the subscriber is sent. */
    long position();

    /** What the group was sent of the partition before, and has not committed. */
    List<DeliveryAttempts.Run> earlier();

    /** Says that feeds have sent an {@link Assignee} the messages below this offset; by one thread at a time, until the release. */
    void fed(long nextOffset);
}
