package io.mq.core.delivery;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a subscriber asks for.
 *
 * @param group empty for a reader without a stored offset
 * @param consumerId the member's name; used with a group only; empty lets the broker choose one
 * @param client where the subscriber is connected from, for people
 * @param partition the only partition wanted; without a group only
 * @param start where to begin in a partition for which the group has committed nothing
 * @param home the name that says which node of a cluster serves it: all members of a group have the same, and so have all
 *     topics of one call
 */
public record SubscribeRequest(
        String topic,
        String group,
        String consumerId,
        String client,
        OptionalInt partition,
        StartPosition start,
        String home,
        Duty duty) {

    /** Of a call for one topic. */
    public SubscribeRequest(
            String topic, String group, String consumerId, String client, OptionalInt partition, StartPosition start) {
        this(topic, group, consumerId, client, partition, start, group.isEmpty() ? topic : group, Duty.WHOLE);
    }

    public boolean hasGroup() {
        return !group.isEmpty();
    }

    public SubscribeRequest withConsumerId(String name) {
        return new SubscribeRequest(topic, group, name, client, partition, start, home, duty);
    }

    public SubscribeRequest with(Duty other) {
        return new SubscribeRequest(topic, group, consumerId, client, partition, start, home, other);
    }

    Optional<Duty.Rejoin> rejoin() {
        return duty instanceof Duty.Assigning assigning ? assigning.rejoin() : Optional.empty();
    }

    /** Whether this node sends the subscriber messages. */
    boolean sends() {
        return !(duty instanceof Duty.Assigning);
    }
}
