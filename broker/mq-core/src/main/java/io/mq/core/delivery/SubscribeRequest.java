package io.mq.core.delivery;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * The parameters of a subscription.
 *
 * @param group the consumer group, or the empty string for a reader without stored offsets
 * @param consumerId the member's name, used only with a group; if empty, the broker chooses a name
 * @param client the client's address, for display
 * @param partition restricts the subscription to one partition; allowed only without a group
 * @param start where to start in a partition that has no committed offset
 * @param routingKey determines which node of a cluster serves the subscription. All members of a group use the same
 *     key, and so do all subscriptions that one call opens.
 */
public record SubscribeRequest(
        String topic,
        String group,
        String consumerId,
        String client,
        OptionalInt partition,
        StartPosition start,
        String routingKey,
        DeliveryRole role) {

    /** Creates the request for a call that subscribes to a single topic. */
    public SubscribeRequest(
            String topic, String group, String consumerId, String client, OptionalInt partition, StartPosition start) {
        this(topic, group, consumerId, client, partition, start, group.isEmpty() ? topic : group, DeliveryRole.WHOLE);
    }

    public boolean hasGroup() {
        return !group.isEmpty();
    }

    public SubscribeRequest withConsumerId(String name) {
        return new SubscribeRequest(topic, group, name, client, partition, start, routingKey, role);
    }

    public SubscribeRequest with(DeliveryRole other) {
        return new SubscribeRequest(topic, group, consumerId, client, partition, start, routingKey, other);
    }

    Optional<DeliveryRole.Rejoin> rejoin() {
        return role instanceof DeliveryRole.Assigning assigning ? assigning.rejoin() : Optional.empty();
    }

    /** Returns whether this node sends messages to the subscriber, as opposed to only assigning partitions. */
    boolean sends() {
        return !(role instanceof DeliveryRole.Assigning);
    }
}
