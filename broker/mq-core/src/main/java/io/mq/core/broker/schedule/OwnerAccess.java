package io.mq.core.broker.schedule;

import io.mq.core.message.schedule.ScheduleOwner;

/** Applies the current access rules and quotas to the owners of schedules. Must not block. */
@FunctionalInterface
public interface OwnerAccess {

    /** An owner's right to publish to one topic. */
    @FunctionalInterface
    interface Grant {
        /** Counts one message, or throws a {@code BrokerException} if the owner is over the publish quota. */
        void charge(int bytes);
    }

    /** Throws a {@code BrokerException} with the cause and the remedy if the owner may not publish to the topic. */
    Grant authorize(ScheduleOwner owner, String topic);
}
