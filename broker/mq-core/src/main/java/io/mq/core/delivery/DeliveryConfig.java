package io.mq.core.delivery;

import io.mq.core.capacity.Capacities;
import io.mq.core.capacity.Capacity;
import io.mq.core.capacity.Fill;
import io.mq.core.capacity.Holder;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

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

    /** Adds the subscription limit for one kind of subscription, which {@code part} names. */
    public Capacity addSubscriptionLimit(
            Capacities capacities, String part, LongSupplier open, Supplier<Stream<Holder>> holders) {
        return capacities.add(
                Capacity.ofSetting("mq.limits.subscriptions-max/" + part, "subscriptions", "close some"),
                () -> new Fill(open.getAsLong(), subscriptionsMax),
                holders);
    }

    /** @throws BrokerException {@link Reason#LIMIT_REACHED} if {@code open} has already reached the subscription limit */
    public void requireCapacity(Capacity limit, int open) {
        if (open >= subscriptionsMax) {
            throw refusal(limit, "subscriptions", subscriptionsMax);
        }
    }

    static BrokerException refusal(Capacity limit, String what, int max) {
        return limit.refusal(Reason.LIMIT_REACHED, "there are already %d %s".formatted(max, what), max)
                .retryAfter(Subscriptions.CAPACITY_RETRY);
    }
}
