package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Map;

/**
 * The limits on subscriptions and consumer groups.
 *
 * @param stallTimeout how long a group member may go without accepting a waiting message before it loses its partitions
 * @param subscriptionsMax the maximum number of open subscriptions on this node
 * @param groupsMax the maximum number of groups with members on this node
 * @param groupMembersMax the maximum number of members of one group in one topic
 * @param groupExpiration how long a group may be idle before it is deleted
 * @param absenceWarning how long a group that holds messages back may be idle before the health check names it
 */
public record DeliveryConfig(
        Duration stallTimeout,
        int subscriptionsMax,
        int groupsMax,
        int groupMembersMax,
        Duration groupExpiration,
        Duration absenceWarning) {

    /**
     * @throws BrokerException {@link Reason#LIMIT_REACHED} if {@code open} has already reached the subscription limit
     */
    public void requireCapacity(int open) {
        if (open >= subscriptionsMax) {
            throw BrokerException.of(
                            Reason.LIMIT_REACHED,
                            "there are already %d subscriptions; close some or raise mq.limits.subscriptions-max"
                                    .formatted(open),
                            Map.of("limit", "mq.limits.subscriptions-max", "max", Integer.toString(subscriptionsMax)))
                    .retryAfter(Subscriptions.CAPACITY_RETRY);
        }
    }
}
