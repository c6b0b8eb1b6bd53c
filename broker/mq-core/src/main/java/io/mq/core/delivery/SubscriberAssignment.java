package io.mq.core.delivery;

import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.util.List;

/** The assignment of one partition to one subscriber. */
public interface SubscriberAssignment {

    Topic topic();

    PartitionId partition();

    /** Returns the generation, which increases each time the partition is assigned within a consumer group. */
    long generation();

    /** Returns the next offset to be sent to the subscriber. */
    long position();

    /** Returns the uncommitted offset ranges that were sent to the partition's previous owners. */
    List<DeliveryAttempts.Run> earlier();

    /**
     * Records the progress of an {@link Assignee}: its fetch sessions have sent it all messages below
     * {@code nextOffset}. May be called by one thread at a time, until the partition is released.
     */
    void fetchedUpTo(long nextOffset);
}
