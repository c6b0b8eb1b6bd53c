package io.mq.core.delivery;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.Map;

/**
 * Bounds of delivery.
 *
 * @param stallTimeout how long a group member may leave messages waiting before others get its partitions
 * @param subscriptionsMax open subscriptions on this node
 * @param groupsMax groups with members on this node
 * @param groupMembersMax members of one group in one topic
 */
public record DeliveryConfig(Duration stallTimeout, int subscriptionsMax, int groupsMax, int groupMembersMax) {

    /** @throws BrokerException {@link Reason#LIMIT_REACHED} where one more than those that are open is too many */
    public void requireRoom(int open) {
        if (open >= subscriptionsMax) {
            throw BrokerException.of(
                            Reason.LIMIT_REACHED,
                            "there are %d subscriptions already; end some or raise mq.limits.subscriptions-max"
                                    .formatted(open),
                            Map.of("limit", "mq.limits.subscriptions-max", "max", Integer.toString(subscriptionsMax)))
                    .retryAfter(Subscriptions.ROOM_RETRY);
        }
    }
}
