package io.mq.core.queue.lease;

import io.mq.core.error.BrokerException;
import io.mq.core.queue.context.QueueContext;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The throttles of the queue groups that this node coordinates. They outlive the groups' members. Thread-safe. */
final class Throttles {
    private final QueueContext context;
    private final Map<String, Throttle> byGroup = new ConcurrentHashMap<>();

    Throttles(QueueContext context) {
        this.context = context;
    }

    /** Returns the throttle of a group that has limits, or throws unless this node is the group's coordinator. */
    Throttle require(String group) {
        return ifCoordinator(group)
                .orElseThrow(
                        () -> BrokerException.notLeading("only its coordinator serves a group with limits; retry"));
    }

    Optional<Throttle> ifCoordinator(String group) {
        return context.host()
                .coordinatorSinceNanos(group)
                .map(since -> byGroup.compute(
                        group,
                        (name, known) ->
                                known != null && known.isCurrent() ? known : new Throttle(context, group, since)));
    }

    Optional<Throttle> find(String group) {
        return Optional.ofNullable(byGroup.get(group));
    }

    void removeOutdated() {
        byGroup.values().removeIf(throttle -> !throttle.isCurrent());
    }
}
